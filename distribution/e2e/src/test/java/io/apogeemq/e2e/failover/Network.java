package io.apogeemq.e2e.failover;

import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.OsProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Hosts in Linux network namespaces, around a router that can drop their packets. Where namespaces
 * can't be made, all hosts are the local one.
 *
 * <p>The namespaces have no names: each is held by a process that ends with its standard input. So
 * no device or route is left behind, even if the test is killed. Confined to the test's thread.
 */
final class Network implements AutoCloseable {
    private static final String FORWARD = "echo 1 >/proc/sys/net/ipv4/ip_forward";
    private static final long PID = ProcessHandle.current().pid();

    /**
     * Link-local, so that no broker of another test takes the local address for its own. Builds side
     * by side get different parts, and none that clouds use.
     */
    private static final String SUBNET = "169.254." + (32 + PID % 128) + ".";

    private final Path folder;
    private final List<OsProcess> holders = new ArrayList<>(); // the router's is the first
    private final List<String> rules = new ArrayList<>();
    private final Optional<String> obstacle;
    private Host router;
    private Host local = Host.LOCAL;

    Network(Path folder) {
        this.folder = folder;
        String trial = "ip link add type veth; ip rule add blackhole; nsenter -V; " + FORWARD;
        obstacle = failureOf(Host.LOCAL, "unshare --net sh -ec '" + trial + "'");
        if (obstacle.isEmpty()) {
            router = newNamespace();
            run(router, FORWARD);
            local = connect(new Host(SUBNET + 254, List.of()));
        }
    }

    /** Why packets can't be dropped on this machine. */
    Optional<String> obstacle() {
        return obstacle;
    }

    /** The host of the test itself. */
    Host local() {
        return local;
    }

    Host newHost() {
        return obstacle.isEmpty() ? connect(newNamespace()) : Host.LOCAL;
    }

    private Host newNamespace() {
        List<String> hold =
                List.of("unshare", "--net", "sh", "-ec", "ip link set lo up; echo up; exec cat");
        OsProcess holder = OsProcess.start("namespace", folder, Map.of(), hold);
        holders.add(holder);
        holder.awaitLine("up"::equals, "that the namespace exists");
        return new Host(
                SUBNET + holders.size(),
                List.of("nsenter", "--net", "--target", Long.toString(holder.pid())));
    }

    private Host connect(Host host) {
        String device = "mq" + PID + "-" + holders.size(); // at both ends
        long routerPid = holders.get(0).pid();
        run(host, "ip link add " + device + " type veth peer " + device + " netns " + routerPid);
        bringUp(device, host, router);
        bringUp(device, router, host);
        run(host, "ip route add " + SUBNET + "0/24 via " + router.ip());
        return host;
    }

    private void bringUp(String device, Host host, Host peer) {
        run(host, "ip address add " + host.ip() + " peer " + peer.ip() + " dev " + device);
        run(host, "ip link set " + device + " up");
    }

    /** Drops the packets of one direction. Neither side is told. */
    void drop(Host from, Host to) {
        String rule = "from " + from.ip() + " to " + to.ip() + " blackhole";
        run(router, "ip rule add " + rule);
        rules.add(rule);
    }

    void heal() {
        rules.forEach(rule -> run(router, "ip rule delete " + rule));
        rules.clear();
    }

    private void run(Host host, String script) {
        Optional<String> failure = failureOf(host, script);
        if (failure.isPresent()) {
            throw new AssertionError("'" + script + "' on " + host.ip() + ": " + failure.get());
        }
    }

    private Optional<String> failureOf(Host host, String script) {
        try (OsProcess shell =
                OsProcess.start("ip", folder, Map.of(), host.command("sh", "-c", script))) {
            return shell.awaitExit(Deadline.LONG) == 0
                    ? Optional.empty()
                    : Optional.of(String.join(" ", shell.err()));
        }
    }

    @Override
    public void close() {
        holders.forEach(OsProcess::close);
    }
}
