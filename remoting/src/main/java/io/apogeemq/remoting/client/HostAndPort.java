package io.apogeemq.remoting.client;

import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/**
 * An address of the form {@code host:port}, split at the last colon so that bare IPv6 literals
 * work.
 */
public record HostAndPort(String host, int port) {
    private static final int MAX_PORT = 65_535;
    private static final Pattern PORT = Pattern.compile(":\\d+$");

    public static HostAndPort parse(String address) {
        if (!isValid(address)) {
            throw new IllegalArgumentException(
                    "'" + address + "' is not an address of the form host:port");
        }
        return new HostAndPort(address.substring(0, address.lastIndexOf(':')), portOf(address));
    }

    public static boolean isValid(String address) {
        try {
            int port = portOf(address);
            return address.lastIndexOf(':') > 0 && port > 0 && port <= MAX_PORT;
        } catch (NumberFormatException e) {
            return false;
        }
    }

    /** A name without a port is returned as it is. */
    public static String hostOf(String address) {
        return PORT.matcher(address).replaceFirst("");
    }

    /** Does not check the range, since a server may listen on port 0. */
    public static int portOf(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    /** The address on the same host whose port is higher by this number. */
    public static String shifted(String address, int ports) {
        return hostOf(address) + ':' + (portOf(address) + ports);
    }

    /** May wait for DNS. The result is unresolved if the host is unknown. */
    public static InetSocketAddress socketOf(String address) {
        return new InetSocketAddress(hostOf(address), portOf(address));
    }

    boolean isName() {
        return !NetUtil.isValidIpV4Address(bareHost()) && !NetUtil.isValidIpV6Address(bareHost());
    }

    private String bareHost() {
        return host.startsWith("[") && host.endsWith("]")
                ? host.substring(1, host.length() - 1)
                : host;
    }

    /** Resolves the host; names on a separate thread, since that may block for seconds. */
    CompletableFuture<InetSocketAddress> resolve() {
        if (!isName()) {
            return CompletableFuture.completedFuture(
                    new InetSocketAddress(
                            NetUtil.createInetAddressFromIpAddressString(bareHost()), port));
        }
        CompletableFuture<InetSocketAddress> resolved = new CompletableFuture<>();
        Thread lookUp = new Thread(() -> lookUp(resolved), "resolve-" + host);
        lookUp.setDaemon(true);
        lookUp.start();
        return resolved;
    }

    private void lookUp(CompletableFuture<InetSocketAddress> resolved) {
        try {
            resolved.complete(new InetSocketAddress(HostNames.OF_PROCESS.lookUp(host), port));
        } catch (UnknownHostException e) {
            resolved.completeExceptionally(new UnknownHostException("unknown host '" + host + "'"));
        }
    }
}
