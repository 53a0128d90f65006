/**
 * What the servers of a cluster say, and what follows from that alone. It uses no other layer of the tools.
 *
 * <p>{@link io.apogeemq.admin.cluster.ClusterSnapshot} is the door. Each fact is an {@link io.apogeemq.admin.cluster.Asked}: a value, or the reason why it is unknown.
 * {@link io.apogeemq.admin.cluster.ReplicaSetInventory} says which replica sets a command must reach.
 */
package io.apogeemq.admin.cluster;
