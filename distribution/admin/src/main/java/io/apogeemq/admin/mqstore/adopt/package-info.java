/**
 * Makes a store of Apache's broker with parts in RocksDB one of ours, without reading RocksDB.
 *
 * <p>{@link io.apogeemq.admin.mqstore.adopt.StoreTables} takes the tables from the running broker. {@link
 * io.apogeemq.admin.mqstore.adopt.Adoption} puts them into its stopped store, and finds queues, timers and
 * transactions in the log. Everything runs on the main thread of the command.
 */
package io.apogeemq.admin.mqstore.adopt;
