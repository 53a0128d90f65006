/**
 * De-duplication: recognises a message that was sent before, so that it is stored once.
 *
 * <p>Doors: {@link io.apogeemq.broker.send.dedup.Deduplicator}, and its {@link
 * io.apogeemq.broker.send.dedup.Claim} for each request. {@code RecentKeys} maps the fingerprints of recent
 * messages to their records. A miss proves that a message is new. A hit proves nothing: {@code
 * FirstCopies} compares the record itself. {@code KeyLoader} fills the table from the queues, so
 * nothing is added to the log or to replication.
 *
 * <p>Threads: io threads claim new messages. Everything that reads the disk runs on the thread {@code
 * dedup}.
 */
package io.apogeemq.broker.send.dedup;
