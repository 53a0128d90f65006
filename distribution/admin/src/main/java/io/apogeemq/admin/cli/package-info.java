/**
 * The command line tool mqadmin: parses and runs a command, prints its result and sets the exit
 * code.
 *
 * <pre>
 * exit code  0  success
 *            1  the operation failed; one line on standard error says why
 *            2  invalid command line; one line on standard error says why
 * </pre>
 *
 * <p>Entry points: {@link io.apogeemq.admin.cli.MqAdmin}; {@link io.apogeemq.admin.cli.Command} and {@link
 * io.apogeemq.admin.cli.Invocation}, from which commands are built. Commands are grouped into packages by
 * subject, and are front ends of {@link io.apogeemq.client.admin.AdminClient}. {@code
 * all.AllCommands} lists them.
 *
 * <p>Threads: one command at a time on the main thread.
 */
package io.apogeemq.admin.cli;
