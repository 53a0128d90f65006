/**
 * Messages that a consumer could not process: they come back through the group's retry topic after
 * a growing delay, and in the end become dead letters.
 *
 * <p>Door: {@link io.apogeemq.broker.retry.RetryFeature}, on io threads. {@link
 * io.apogeemq.broker.group.RetryRules} decides; it also applies to messages that clients send to a
 * retry topic themselves.
 */
package io.apogeemq.broker.retry;
