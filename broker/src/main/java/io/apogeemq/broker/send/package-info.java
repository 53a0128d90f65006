/**
 * Sends: from the request to the record in the log and the answer.
 *
 * <p>Doors: {@link io.apogeemq.broker.send.SendProcessor}, and for replies to requests {@link
 * io.apogeemq.broker.send.ReplyMessageProcessor}. {@code MessageChecks} validates, {@code
 * PropertyRewrite} builds the stored properties, {@code AckPolicy} decides when to answer, {@code
 * SendReply} builds the answer, {@code RepeatReplies} that to a repeated send.
 *
 * <p>Threads: the io thread of the producer's connection from end to end; the admin executor if a
 * topic has to be created; the thread {@code dedup} if a message may be a repeat; the flush thread completes answers that wait for a flush.
 */
package io.apogeemq.broker.send;
