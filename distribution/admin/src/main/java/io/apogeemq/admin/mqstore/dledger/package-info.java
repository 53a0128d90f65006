/**
 * Makes a store of ours from the stopped store of a RocketMQ broker with a DLedger log.
 *
 * <p>Entry points: {@link io.apogeemq.admin.mqstore.dledger.StoppedMember} is the source, {@link
 * io.apogeemq.admin.mqstore.dledger.Majority} decides whether its log is complete, and {@link
 * io.apogeemq.admin.mqstore.dledger.StoreImport} has the steps.
 *
 * <p>Threads: the main thread of mqstore.
 */
package io.apogeemq.admin.mqstore.dledger;
