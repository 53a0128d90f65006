package io.apogeemq.broker.config;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The default address that a broker advertises: the first private IPv4 address of an active
 * interface, else any other than loopback, else an IPv6 address, else loopback. Container bridges come
 * last, since only their own containers reach them.
 */
public final class HostAddresses {
    public static final String LOOPBACK = "127.0.0.1";

    private HostAddresses() {}

    /** The address to advertise. */
    public static String advertised() {
        List<InetAddress> own = new ArrayList<>();
        List<InetAddress> bridged = new ArrayList<>();
        try {
            Enumeration<NetworkInterface> all = NetworkInterface.getNetworkInterfaces();
            while (all.hasMoreElements()) {
                NetworkInterface each = all.nextElement();
                if (!each.isUp() || each.isLoopback() || each.isPointToPoint()) {
                    continue;
                }
                Enumeration<InetAddress> addresses = each.getInetAddresses();
                while (addresses.hasMoreElements()) {
                    InetAddress address = addresses.nextElement();
                    if (!address.isLinkLocalAddress()) {
                        (isBridge(each.getName()) ? bridged : own).add(address);
                    }
                }
            }
        } catch (SocketException e) {
            return LOOPBACK; // no interfaces are known: only loopback is certain
        }
        return choose(own, bridged);
    }

    static String choose(List<InetAddress> own, List<InetAddress> bridged) {
        List<InetAddress> ipv4 =
                Stream.concat(own.stream(), bridged.stream())
                        .filter(Inet4Address.class::isInstance)
                        .toList();
        boolean hasOnlyIpv6 = !own.isEmpty() && own.stream().noneMatch(ipv4::contains);
        List<InetAddress> candidates = hasOnlyIpv6 ? own : ipv4;
        return candidates.stream()
                .filter(InetAddress::isSiteLocalAddress)
                .findFirst()
                .or(() -> candidates.stream().findFirst())
                .map(HostAddresses::withoutScope)
                .orElse(LOOPBACK);
    }

    /** The name of an interface means nothing on another machine. */
    private static String withoutScope(InetAddress address) {
        return address.getHostAddress().replaceFirst("%.*", "");
    }

    private static boolean isBridge(String interfaceName) {
        return interfaceName.startsWith("docker")
                || interfaceName.startsWith("br-")
                || interfaceName.startsWith("virbr")
                || interfaceName.startsWith("cni");
    }
}
