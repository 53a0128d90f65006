/**
 * Finds single messages.
 *
 * <p>Doors: {@link io.apogeemq.broker.query.ViewMessageProcessor} by offset, {@link
 * io.apogeemq.broker.query.QueryMessageProcessor} by key.
 *
 * <p>Threads: the admin executor, because a record may have to be read from disk.
 */
package io.apogeemq.broker.query;
