package io.apogeemq.remoting.client;

import io.netty.channel.Channel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/**
 * Closes the connections to an address that their host name no longer has. Another server may answer there, so such a
 * connection would never break by itself.
 *
 * <p>The newer answer of DNS may be the stale one. So a connection stays unless the new address accepts connections, or
 * another name has the old one.
 *
 * <p>Threads: any. Each name has at most one thread that waits for DNS, and holds no lock meanwhile.
 */
public final class MovedNames {
    private static final long CHECK_SECONDS = 4;
    private static final int KNOCK_MILLIS = 500;
    private static final int REMEMBERED_CHECKS = 150; // ten minutes

    private static final MovedNames OF_PROCESS =
            new MovedNames(
                    HostNames.OF_PROCESS,
                    MovedNames::knock,
                    CompletableFuture.delayedExecutor(
                            CHECK_SECONDS, TimeUnit.SECONDS, HostNames::inBackground));

    private static final class Name {
        final Map<Channel, InetSocketAddress> open = new HashMap<>();
        List<InetAddress> addresses = List.of(); // at the last check
        final Map<InetAddress, Long> lastGiven = new HashMap<>(); // in which check
        long checks;
        boolean takesTurns; // an address has returned, as those of load balancers do

        void note(List<InetAddress> found) {
            checks++;
            for (InetAddress address : found) {
                takesTurns |=
                        lastGiven.put(address, checks) != null && !addresses.contains(address);
            }
            lastGiven.values().removeIf(it -> checks - it > REMEMBERED_CHECKS);
            addresses = found;
        }
    }

    private final HostNames dns;
    private final Predicate<InetSocketAddress> accepts;
    private final Executor later;
    private final Map<String, Name> names = new HashMap<>(); // this guards it and its values
    private volatile boolean isInServer;

    MovedNames(HostNames dns, Predicate<InetSocketAddress> accepts, Executor later) {
        this.dns = dns;
        this.accepts = accepts;
        this.later = later;
    }

    /** Call in a server's process before the first lookup, at which the JVM reads how long to keep answers. */
    public static void followInProcess() {
        System.getProperties().putIfAbsent("sun.net.inetaddr.ttl", "1");
        OF_PROCESS.isInServer = true;
    }

    static void watchIfServer(HostAndPort peer, InetSocketAddress address, Channel channel) {
        if (OF_PROCESS.isInServer && peer.isName()) {
            OF_PROCESS.watch(peer.host(), address, channel);
        }
    }

    void watch(String host, InetSocketAddress address, Channel channel) {
        Name name = add(host, address, channel);
        channel.closeFuture().addListener(closed -> remove(name, channel));
    }

    private synchronized Name add(String host, InetSocketAddress address, Channel channel) {
        if (names.putIfAbsent(host, new Name()) == null) {
            later.execute(() -> check(host));
        }
        Name name = names.get(host);
        name.open.put(channel, address);
        return name;
    }

    private synchronized void remove(Name name, Channel channel) {
        name.open.remove(channel);
    }

    private void check(String host) {
        try {
            List<InetAddress> found = dns.askNow(host);
            outdatedBy(host, found)
                    .forEach((old, open) -> closeIfMoved(host, old, found.get(0), open));
        } catch (UnknownHostException outage) {
            // The connections stay.
        } finally {
            checkAgain(host);
        }
    }

    private synchronized Map<InetSocketAddress, List<Channel>> outdatedBy(
            String host, List<InetAddress> found) {
        Name name = names.get(host);
        name.note(found);
        return name.open.keySet().stream()
                .filter(it -> !found.contains(name.open.get(it).getAddress()))
                .collect(Collectors.groupingBy(name.open::get));
    }

    private void closeIfMoved(
            String host, InetSocketAddress old, InetAddress now, List<Channel> open) {
        if (hasName(old.getAddress())
                || (!mayReturn(host, old.getAddress())
                        && accepts.test(new InetSocketAddress(now, old.getPort())))) {
            open.forEach(Channel::close);
            // A static logger would set up the log also for --help.
            LoggerFactory.getLogger(MovedNames.class)
                    .warn(
                            "a name has another address now, connecting again old={} new={}",
                            old,
                            now);
        }
    }

    private synchronized boolean mayReturn(String host, InetAddress address) {
        Name name = names.get(host);
        return name.takesTurns && name.lastGiven.containsKey(address);
    }

    private synchronized boolean hasName(InetAddress address) {
        return names.values().stream().anyMatch(it -> it.addresses.contains(address));
    }

    private synchronized void checkAgain(String host) {
        if (names.get(host).open.isEmpty()) {
            names.remove(host);
        } else {
            later.execute(() -> check(host));
        }
    }

    private static boolean knock(InetSocketAddress address) {
        try (var socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(address, KNOCK_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
