/**
 * Commands for topics: create, update, delete and list them, show routes and offsets. Each command
 * class creates a {@link io.apogeemq.admin.cli.Command}.
 *
 * <p>Threads: confined to the main thread.
 */
package io.apogeemq.admin.cli.topic;
