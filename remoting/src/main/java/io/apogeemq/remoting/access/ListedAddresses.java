package io.apogeemq.remoting.access;

import io.apogeemq.common.access.AddressSet;
import io.apogeemq.common.access.IpAddress;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Addresses in which loopback stands for the whole machine: a local tool dials the address that the
 * broker announces, and then comes from that address, which may be a public one.
 *
 * <p>Threads: immutable.
 */
final class ListedAddresses {
    private static final Set<IpAddress> OF_THIS_MACHINE = ofThisMachine();

    private final AddressSet listed;
    private final Set<IpAddress> own;

    ListedAddresses(AddressSet listed) {
        this.listed = listed;
        this.own =
                listed.contains(IpAddress.of(InetAddress.getLoopbackAddress()))
                        ? OF_THIS_MACHINE
                        : Set.of();
    }

    private static Set<IpAddress> ofThisMachine() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(address -> !address.isLoopbackAddress())
                    .map(IpAddress::of)
                    .collect(Collectors.toUnmodifiableSet());
        } catch (SocketException e) {
            return Set.of(); // the listed addresses still work
        }
    }

    /** Allocates nothing. */
    boolean contains(IpAddress address) {
        return listed.contains(address) || own.contains(address);
    }
}
