/** Backups of a broker in a {@link io.apogeemq.admin.operations.backup.BackupFolder}. Everything runs on the main thread of a tool. */
package io.apogeemq.admin.operations.backup;
