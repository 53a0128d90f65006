/**
 * Delivers a stored message later or again: after a delay, a commit or a failed attempt.
 * A message that waits for something is a record in an internal topic;
 * it is delivered by appending a copy to its target topic. The copy names its source, so after a
 * crash the log itself shows what has been delivered.
 *
 * <p>Door: {@link io.apogeemq.broker.redelivery.MessageCopier} appends copies, {@link
 * io.apogeemq.broker.redelivery.CopiedSources} finds those of the time before a crash.
 */
package io.apogeemq.broker.redelivery;
