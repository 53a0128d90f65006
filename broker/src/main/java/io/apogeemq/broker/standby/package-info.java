/**
 * Watches, switches and fences the two sites of a replica set, mostly on the admin executor. The door is
 * {@code StandbyFeature}. The log itself travels through {@code replication}, and {@code site} has the tables.
 */
package io.apogeemq.broker.standby;
