/**
 * Writes the folders of a cluster of nodes, and renews their certificates.
 *
 * <p>Entry points: the commands. Everything is checked before the first file is written.
 *
 * <p>Threads: the main thread.
 */
package io.apogeemq.admin.setup;
