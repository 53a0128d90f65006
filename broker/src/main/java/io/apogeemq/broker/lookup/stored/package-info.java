/**
 * Finds single messages.
 *
 * <p>Doors: {@link io.apogeemq.broker.lookup.stored.ViewMessageProcessor} by offset, {@link
 * io.apogeemq.broker.lookup.stored.QueryMessageProcessor} by key.
 *
 * <p>Threads: the admin executor, because a record may have to be read from disk.
 */
package io.apogeemq.broker.lookup.stored;
