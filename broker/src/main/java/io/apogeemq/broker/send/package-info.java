/**
 * Sends: from the request to the record in the log and the answer.
 *
 * <p>Door: {@link io.apogeemq.broker.send.SendFeature}. {@code SendProcessor} takes a {@code Send} through
 * five steps: {@code MessageChecks}, {@code Destinations}, {@code Repeats}, {@code Appends} and {@code
 * Receipts}. {@code ReplyMessageProcessor} passes on replies to requests.
 *
 * <p>Threads: the io thread of the producer's connection from end to end; the admin executor if a
 * topic has to be created; the thread {@code dedup} if a message may be a repeat; the flush thread completes answers that wait for a flush.
 */
package io.apogeemq.broker.send;
