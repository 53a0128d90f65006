/**
 * The role of a broker whose master is elected by a controller.
 *
 * <p>Door: {@code RoleKeeper}, which runs on the thread {@code heartbeat}.
 */
package io.apogeemq.broker.failover;
