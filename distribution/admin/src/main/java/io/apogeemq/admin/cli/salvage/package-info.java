/** The command {@code salvage}. */
package io.apogeemq.admin.cli.salvage;
