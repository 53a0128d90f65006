package io.apogeemq.namesrv.controller;

import static java.util.Objects.requireNonNull;

import io.apogeemq.namesrv.controller.raft.RaftConfig;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.server.ServerConfig;
import java.util.function.BooleanSupplier;

/**
 * The settings of a controller.
 *
 * @param server its port is the one that the Raft group knows
 * @param allowsUnclean whether a broker outside the in-sync set may lead if nobody else can; may
 *     change at run time
 * @param isLogOnly whether access control only logs; may change at run time
 */
public record ControllerConfig(
        ServerConfig server,
        RaftConfig raft,
        BooleanSupplier allowsUnclean,
        AccessConfig access,
        BooleanSupplier isLogOnly) {
    public ControllerConfig {
        requireNonNull(server, "server");
        requireNonNull(raft, "raft");
        requireNonNull(allowsUnclean, "allowsUnclean");
        requireNonNull(access, "access");
        requireNonNull(isLogOnly, "isLogOnly");
    }
}
