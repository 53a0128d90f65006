package io.apogeemq.e2e.failover;

import static io.apogeemq.common.SkipReasons.NOT_SHOWN;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.OsProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Hosts in Linux network namespaces, around a router that can drop their packets. Where namespaces
 * can't be made, all hosts are the local one.
 *
 * <p>The namespaces have no names: each is held by a process that ends with its standard input. So
 * no device or route is left behind, even if the test is killed. Only the router lasts until the build
 * ends: RocketMQ's clients in other tests fail if a device of this machine vanishes while they list them.
 *
 * <p>Confined to the test's thread.
 */
public final class Network implements AutoCloseable {
    /** Then hosts have no IPv4 address but that of their loopback device. */
    private static final boolean IS_IPV6 = Boolean.getBoolean("test.ipv6");

    private static final String IP = IS_IPV6 ? "ip -6 " : "ip ";
    private static final String FORWARD =
            "echo 1 >/proc/sys/net/" + (IS_IPV6 ? "ipv6/conf/all/forwarding" : "ipv4/ip_forward");

    /** Third bytes of link-local subnets that no cloud uses. No broker of another test takes such an address for its own. */
    private static final int FIRST_SUBNET = 32;

    private static final int SUBNETS = 128;

    private final Path folder;
    private final List<OsProcess> holders = new ArrayList<>(); // the router's is the first
    private final List<Runnable> repairs = new ArrayList<>();
    private final Optional<String> obstacle;
    private int subnet;
    private Host router;
    private Host local = Host.LOCAL;

    public Network(Path folder) {
        this.folder = folder;
        String trial = "ip link add type veth; ip rule add blackhole; nsenter -V; " + FORWARD;
        obstacle = failureOf(Host.LOCAL, "unshare --net sh -ec '" + trial + "'");
        assumeTrue(
                obstacle.isEmpty() || !IS_IPV6,
                NOT_SHOWN + "no namespaces with IPv6: " + obstacle.orElse(""));
        if (obstacle.isEmpty()) {
            List<String> inRouter = newNamespace();
            subnet =
                    IntStream.range(FIRST_SUBNET, FIRST_SUBNET + SUBNETS)
                            .filter(it -> failureOf(Host.LOCAL, addDevice(device(it))).isEmpty())
                            .findFirst()
                            .orElseThrow();
            router = new Host(address(1), inRouter);
            run(
                    router,
                    FORWARD + "; tail --pid=" + build().pid() + " -f /dev/null >/dev/null 2>&1 &");
            local = connect(new Host(address(254), List.of()));
        }
    }

    /** Maven, which runs several JVMs with tests; without it this JVM. */
    private static ProcessHandle build() {
        return Stream.iterate(
                        ProcessHandle.current().parent(),
                        Optional::isPresent,
                        it -> it.orElseThrow().parent())
                .map(Optional::orElseThrow)
                .filter(it -> it.info().commandLine().orElse("").contains("plexus.classworlds"))
                .findFirst()
                .orElse(ProcessHandle.current());
    }

    private String address(int host) {
        return IS_IPV6 ? "fd4d:5100:" + subnet + "::" + host : "169.254." + subnet + "." + host;
    }

    /** Its name at both ends. That of the local host is taken for as long as the subnet is. */
    private String device(int ofSubnet) {
        return "mq" + ofSubnet + "-" + holders.size();
    }

    private String addDevice(String name) {
        return "ip link add %s type veth peer %s netns %d"
                .formatted(name, name, holders.get(0).pid());
    }

    /** Why packets can't be dropped on this machine. */
    public Optional<String> obstacle() {
        return obstacle;
    }

    /** The host of the test itself. */
    public Host local() {
        return local;
    }

    /** All packets between two hosts pass it. */
    public Host router() {
        return router;
    }

    public Host newHost() {
        if (obstacle.isPresent()) {
            return Host.LOCAL;
        }
        List<String> launcher = newNamespace();
        Host host = new Host(address(holders.size()), launcher);
        run(host, addDevice(device(subnet)));
        return connect(host);
    }

    /** Returns the words that run a command in it. */
    private List<String> newNamespace() {
        List<String> hold =
                List.of("unshare", "--net", "sh", "-ec", "ip link set lo up; echo up; exec cat");
        OsProcess holder = OsProcess.start("namespace", folder, Map.of(), hold);
        holders.add(holder);
        holder.awaitLine("up"::equals, "that the namespace exists");
        return List.of("nsenter", "--net", "--target", Long.toString(holder.pid()));
    }

    private Host connect(Host host) {
        String device = device(subnet);
        bringUp(device, host, router);
        bringUp(device, router, host);
        run(
                host,
                IP + "route add " + address(0) + (IS_IPV6 ? "/64" : "/24") + " via " + router.ip());
        return host;
    }

    private void bringUp(String device, Host host, Host peer) {
        run(host, "ip link set " + device + " up");
        run(
                host,
                IP
                        + "address add "
                        + host.ip()
                        + " peer "
                        + peer.ip()
                        + " dev "
                        + device
                        + (IS_IPV6 ? " nodad" : ""));
    }

    /** Drops the packets of one direction. Neither side is told. */
    public void drop(Host from, Host to) {
        addRule(router, "from " + from.ip() + " to " + to.ip() + " blackhole");
    }

    /** Refuses connections to a port. Open ones are reset if the kernel can, or else time out. */
    void refuse(Host from, Host to, int port) {
        String rule = "to %s ipproto tcp dport %d prohibit".formatted(to.ip(), port);
        addRule(from, rule);
        run(from, "ss --kill --tcp dst %s || true".formatted(to.address(port)));
    }

    private void addRule(Host host, String rule) {
        run(host, IP + "rule add " + rule);
        repairs.add(() -> run(host, IP + "rule delete " + rule));
    }

    public void heal() {
        repairs.forEach(Runnable::run);
        repairs.clear();
    }

    /** Runs a script of the shell, which must succeed. */
    public void run(Host host, String script) {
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
