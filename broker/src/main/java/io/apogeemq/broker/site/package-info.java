/**
 * Which of two sites takes the messages of a replica set. The master of the other site is a standby: it has
 * its own slaves and controller, but its log comes from the active site.
 *
 * <p>The door is {@link io.apogeemq.broker.site.Site}. The package {@code replication} copies the log and switches
 * the sites.
 *
 * <p>Threads: none of its own.
 */
package io.apogeemq.broker.site;
