/**
 * Commands for brokers: list, status, settings and maintenance. Each command class creates a {@link
 * io.apogeemq.admin.cli.Command}.
 *
 * <p>Threads: confined to the main thread.
 */
package io.apogeemq.admin.cli.cluster;
