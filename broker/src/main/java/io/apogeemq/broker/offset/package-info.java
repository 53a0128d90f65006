/**
 * Consumer offsets: the table, its file, and the requests that read and change it.
 *
 * <p>Door: {@link io.apogeemq.broker.offset.ConsumerOffsets}. A scheduler task writes it to {@code
 * config/consumerOffset.json} when it changed. {@link io.apogeemq.broker.offset.LogTruncation}
 * redirects consumers that are ahead of the log after a power cut. Requests of clients go through
 * {@link io.apogeemq.broker.offset.ClientOffsets}.
 *
 * <p>Threads: io threads commit and query, the admin executor writes the file.
 */
package io.apogeemq.broker.offset;
