/** The command {@code backup}. */
package io.apogeemq.admin.cli.backup;
