/**
 * Decides when a request that has stored something is answered: at once, after a flush, or when
 * replicas have it.
 *
 * <p>Doors: {@link io.apogeemq.broker.ack.AckPolicy} for messages, {@link
 * io.apogeemq.broker.ack.ChangeAcks} for changes of tables.
 *
 * <p>Threads: any asks; the thread that confirms the log completes the answers that wait.
 */
package io.apogeemq.broker.ack;
