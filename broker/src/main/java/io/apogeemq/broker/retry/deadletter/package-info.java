/**
 * Keeps the state of each dead letter: open, dismissed, redriven or moved. Copy jobs record the last two.
 *
 * <p>Door: {@link io.apogeemq.broker.retry.deadletter.DeadLetterFeature}. Requests run on the admin executor.
 */
package io.apogeemq.broker.retry.deadletter;
