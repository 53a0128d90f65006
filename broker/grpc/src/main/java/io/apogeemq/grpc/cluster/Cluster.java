package io.apogeemq.grpc.cluster;

/**
 * What all clients share of the cluster.
 *
 * @param home the address of the broker in this process. It checks the rights of a client whose call
 *     names no topic that exists
 */
public record Cluster(Routes routes, String home) {}
