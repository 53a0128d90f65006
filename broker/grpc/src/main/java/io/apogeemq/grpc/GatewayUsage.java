package io.apogeemq.grpc;

import java.util.Map;

/**
 * What only the gateway knows of its clients. Masters count their messages and requests.
 *
 * @param bytes the memory that calls and clients take
 * @param refusedCalls since the start, by the name of their code
 */
public record GatewayUsage(int connections, long bytes, Map<String, Long> refusedCalls) {
    static final GatewayUsage NONE = new GatewayUsage(0, 0, Map.of());
}
