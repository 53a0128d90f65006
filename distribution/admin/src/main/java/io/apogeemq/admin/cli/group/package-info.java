/**
 * Commands for consumer groups: create, update and delete them, show members and lag, reset
 * offsets. Each command class creates a {@link io.apogeemq.admin.cli.Command}.
 *
 * <p>Threads: confined to the main thread.
 */
package io.apogeemq.admin.cli.group;
