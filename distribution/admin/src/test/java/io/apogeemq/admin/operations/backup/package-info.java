/** Tests of taking backups, and of their folder. */
package io.apogeemq.admin.operations.backup;
