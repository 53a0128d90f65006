/**
 * Decides which requests a server takes. Each request is declared with a {@link
 * io.apogeemq.remoting.access.Permission}. The {@link io.apogeemq.remoting.access.Guard} finds out
 * who sent it, and gives it the {@link io.apogeemq.remoting.access.Rights} of that sender. Users and
 * their rules are in {@code common.access}.
 *
 * <p>Threads: io threads check, and never block; the thread {@code audit} writes the audit log.
 */
package io.apogeemq.remoting.access;
