package io.apogeemq.compare.client;

import java.io.Serializable;

/**
 * What an application needs to connect.
 *
 * @param servers NameServers, or the bootstrap servers of other products
 * @param grpc empty if there is no such port
 * @param caFile empty without TLS and access control
 * @param password of {@link #USER}
 */
public record Endpoints(String servers, String grpc, String caFile, String password)
        implements Serializable {
    public static final String USER = "application";

    public static Endpoints plain(String servers) {
        return new Endpoints(servers, "", "", "");
    }

    /** The SDK signs its calls, although this server checks nothing. */
    public static Endpoints ofGrpc(String address) {
        return new Endpoints("", address, "", "unchecked");
    }

    boolean isSecured() {
        return !caFile.isEmpty();
    }

    @Override
    public String toString() {
        return servers;
    }
}
