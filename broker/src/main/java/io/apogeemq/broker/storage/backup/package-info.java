/**
 * The broker's side of {@code mqadmin backup} and {@code mqstore restore}.
 *
 * <p>{@link io.apogeemq.broker.storage.backup.BackupProcessor} serves what a new slave would get: the tables
 * and the confirmed log. It runs on the admin executor of a master.
 */
package io.apogeemq.broker.storage.backup;
