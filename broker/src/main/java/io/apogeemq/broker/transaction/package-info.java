/**
 * Transactional messages. A half message waits in RMQ_SYS_TRANS_HALF_TOPIC until its producer commits
 * it, which appends a copy to its topic, or rolls it back.
 *
 * <p>Door: {@link io.apogeemq.broker.transaction.TransactionFeature}. Sends register half messages, the io
 * threads end them ({@code EndTransactionProcessor}), and the thread {@code timer} asks producers
 * ({@code TransactionChecker}) and records the ends ({@code OpRecords}).
 */
package io.apogeemq.broker.transaction;
