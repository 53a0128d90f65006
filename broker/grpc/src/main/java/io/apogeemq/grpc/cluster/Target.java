package io.apogeemq.grpc.cluster;

/**
 * The broker that gets a request.
 *
 * @param queueId for a send; {@link #NO_QUEUE} for other requests
 */
public record Target(String brokerName, String address, int queueId) {
    public static final int NO_QUEUE = -1;
}
