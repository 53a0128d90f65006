/**
 * The command line mqstore: works on the files of a store that no broker uses.
 *
 * <pre>
 * exit code  0  success: the store is sound, or the operation is done
 *            1  the store is damaged
 *            2  invalid command line, or the operation failed; standard error says why
 * </pre>
 *
 * <p>Entry point: {@link io.apogeemq.admin.mqstore.MqStore}. Every command locks the store first.
 *
 * <p>Threads: one command on the main thread.
 */
package io.apogeemq.admin.mqstore;
