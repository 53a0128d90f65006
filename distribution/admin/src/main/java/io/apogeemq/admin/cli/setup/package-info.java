/**
 * Writes the folders of a cluster of nodes, changes its machines, and renews their certificates.
 *
 * <p>Entry points: the commands, and {@link io.apogeemq.admin.cli.setup.PlanEditor}, which needs no files. Everything is checked before the first file is written.
 *
 * <p>Threads: the main thread.
 */
package io.apogeemq.admin.cli.setup;
