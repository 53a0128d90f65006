/**
 * The commands that connect a topic to a pipe of the shell: {@code produce} and {@code consume}.
 *
 * <p>Doors: {@link io.apogeemq.admin.cli.pipe.ProduceCommand} and {@link io.apogeemq.admin.cli.pipe.ConsumeCommand}.
 * Everything runs on the main thread.
 */
package io.apogeemq.admin.cli.pipe;
