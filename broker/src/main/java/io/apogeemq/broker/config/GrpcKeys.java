package io.apogeemq.broker.config;

import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigValues;

/** Settings of the gRPC gateway, which the server programs start beside the broker. */
public final class GrpcKeys {
    /** The port of RocketMQ's proxy, which SDKs' examples name. */
    public static final int USUAL_PORT = 8081;

    private static final int NOT_SET = -1;

    public static final ConfigKey PORT =
            ConfigKey.integer("grpcServerPort")
                    .defaultsTo(NOT_SET)
                    .range(NOT_SET, 65_535)
                    .means(
                            "port for the gRPC clients of RocketMQ 5; 0: any free port; -1: none, but "
                                    + USUAL_PORT
                                    + " for mqbroker --enable-proxy and mqstandalone")
                    .build();

    private GrpcKeys() {}

    /** Whether the settings name a port. */
    public static boolean hasPort(ConfigValues values) {
        return values.intOf(PORT) != NOT_SET;
    }

    /** The port of a gateway that is started. */
    public static int port(ConfigValues values) {
        return hasPort(values) ? values.intOf(PORT) : USUAL_PORT;
    }
}
