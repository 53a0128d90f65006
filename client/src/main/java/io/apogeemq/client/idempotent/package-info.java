/**
 * Applies each message once, although it may be delivered more often.
 *
 * <p>Door: {@link io.apogeemq.client.idempotent.IdempotentListener}. It remembers ids in a {@link
 * io.apogeemq.client.idempotent.JdbcIdStore} or a {@link
 * io.apogeemq.client.idempotent.MemoryIdStore}. The stores take ids as text and load nothing of the
 * network code, so they also serve listeners of Apache's client.
 *
 * <p>Threads: those of the listener, and one for each JDBC store that deletes old ids.
 */
package io.apogeemq.client.idempotent;
