/**
 * Runs copy jobs: read ranges of queues, select, append. Redrive, divert and move are such jobs. A job runs on the master of its
 * target, its progress is a table of the state journal, and each copy carries a mark, so that the log shows what was copied
 * since the progress was last recorded (decision 15).
 *
 * <p>Door: {@link io.apogeemq.broker.copier.CopyEngine}. Admin threads change jobs; the thread {@code copy} runs them.
 */
package io.apogeemq.broker.copier;
