/**
 * Output formats: tables, indented JSON, times and versions.
 *
 * <p>Entry points: {@link io.apogeemq.admin.output.TextTable}, {@link
 * io.apogeemq.admin.output.TimeText}.
 *
 * <p>Threads: confined to the main thread.
 */
package io.apogeemq.admin.output;
