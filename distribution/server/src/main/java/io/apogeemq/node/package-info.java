/**
 * A node is one machine of a cluster, run by {@code mqnode} from one folder. {@link
 * io.apogeemq.node.ClusterPlan} says what runs where, for the node and for the commands that set it up.
 */
package io.apogeemq.node;
