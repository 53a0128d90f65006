/**
 * Who may do what: one model for the users and ACLs of RocketMQ 5 and the accounts of RocketMQ 4.
 *
 * <p>Door: {@link io.apogeemq.common.access.AccessRules}, a snapshot that finds a {@link
 * io.apogeemq.common.access.User} and gives a {@link io.apogeemq.common.access.Verdict}; {@link
 * io.apogeemq.common.access.AddressSet} for lists of addresses. Signatures, storage and wire formats are not here.
 *
 * <p>Threads: immutable values, safe for any thread. Nothing here does I/O or resolves a name.
 * <p>Errors: text that can't be parsed throws an {@code MqException} of the caller's category.
 */
package io.apogeemq.common.access;
