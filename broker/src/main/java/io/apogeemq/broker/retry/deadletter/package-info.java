/**
 * Keeps the state of each dead letter: open, dismissed, redriven or moved. Copy jobs record the last two.
 * Carries open ones, and transactions that were given up, out of the log files that a full disk needs back.
 *
 * <p>Door: {@link io.apogeemq.broker.retry.deadletter.DeadLetterFeature}. Requests run on the admin executor, and carrying on the thread {@code timer}.
 */
package io.apogeemq.broker.retry.deadletter;
