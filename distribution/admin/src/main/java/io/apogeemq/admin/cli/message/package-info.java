/**
 * Commands to send messages, read them without joining a group, and find them by id or key. Each
 * command class creates a {@link io.apogeemq.admin.cli.Command}.
 *
 * <p>Threads: confined to the main thread.
 */
package io.apogeemq.admin.cli.message;
