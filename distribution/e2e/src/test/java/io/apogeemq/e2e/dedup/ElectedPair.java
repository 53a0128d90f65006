package io.apogeemq.e2e.dedup;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.error.MqException;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Readiness;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/**
 * Two brokers of one name, their controller and a NameServer, each a process on the loopback address.
 * Confined to the test's thread.
 */
public final class ElectedPair implements AutoCloseable {
    private static final String NAME = "pair";
    private static final String JAVA_OPTIONS = "-XX:TieredStopAtLevel=1";

    private final ServerProcess namesrv;
    private final ServerProcess controller;
    private final List<ServerProcess> brokers = new ArrayList<>();
    private final AdminClient admin;

    ElectedPair(Path folder) {
        this(folder, Map.of(), Map.of());
    }

    /** With further settings for each broker. */
    public ElectedPair(Path folder, Map<String, String> first, Map<String, String> second) {
        Install install = Install.shared();
        namesrv = ServerProcess.namesrv(install, folder.resolve("namesrv"), JAVA_OPTIONS);
        controller =
                ServerProcess.controller(
                        Host.LOCAL, install, folder.resolve("controller"), JAVA_OPTIONS);
        Map<String, String> settings =
                Map.of(
                        "enableControllerMode",
                        "true",
                        // A kill ends the connection. A busy machine must cause no election.
                        "controllerHeartBeatTimeoutMills",
                        "60000",
                        "controllerAddr",
                        controller.address(),
                        "brokerIP2",
                        Host.LOCAL.ip());
        for (String member : List.of("first", "second")) {
            Path home = folder.resolve(member).resolve(NAME);
            Map<String, String> all = new HashMap<>(settings);
            all.putAll(brokers.isEmpty() ? first : second);
            brokers.add(ServerProcess.broker(install, home, namesrv.address(), all, JAVA_OPTIONS));
        }
        admin = AdminClient.connect(namesrv.address(), it -> it.requestTimeout(Deadline.LONG));
    }

    public String nameServers() {
        return namesrv.address();
    }

    public AdminClient admin() {
        return admin;
    }

    public ServerProcess first() {
        return brokers.get(0);
    }

    public ServerProcess partnerOf(ServerProcess broker) {
        return brokers.get(1 - brokers.indexOf(broker));
    }

    /** Waits until both are in sync, and returns the master. */
    public ServerProcess awaitWhole() {
        String master =
                new Readiness(admin)
                        .awaitWhole(brokers.stream().map(ServerProcess::address).toList());
        return brokers.stream().filter(it -> it.address().equals(master)).findAny().orElseThrow();
    }

    /**
     * Kills the master and starts it again. Returns whether the slave took over; on a busy machine it
     * may just have fallen out of sync.
     *
     * <p>The slave is frozen for a moment, so that it gets messages whose answers never leave the master.
     */
    boolean killMaster() {
        ServerProcess old = awaitWhole();
        ServerProcess slave = partnerOf(old);
        slave.freeze();
        try {
            Deadline.await(() -> !hasSlaveThatKeepsUp(old), () -> "nothing is sent to the slave");
            old.kill();
        } finally {
            slave.thaw();
        }
        boolean isReplaced = awaitSuccessor(old);
        old.start();
        return isReplaced;
    }

    /** After the master's death: whether the slave takes over. */
    public boolean awaitSuccessor(ServerProcess old) {
        List<String> noSuccessor = List.of("", old.address());
        String next =
                await(
                        it ->
                                !noSuccessor.contains(it.masterAddress())
                                        || it.recordedSet().size() == 1);
        return !noSuccessor.contains(next);
    }

    private boolean hasSlaveThatKeepsUp(ServerProcess master) {
        return admin.cluster().haStatus(master.address()).replicas().stream()
                .anyMatch(it -> it.bytesBehind() == 0);
    }

    /** Waits for a state of the group at the controller, and returns the address of its master. */
    private String await(Predicate<SyncStateData.Group> wanted) {
        AtomicReference<SyncStateData.Group> last = new AtomicReference<>();
        Deadline.awaitServers(
                Duration.ofMillis(100),
                () -> {
                    try {
                        var groups =
                                admin.controllers().groups(controller.address(), List.of(NAME));
                        last.set(groups.replicasInfoTable().get(NAME));
                        return last.get() != null && wanted.test(last.get());
                    } catch (MqException e) {
                        return false; // a server starts, or changes its role
                    }
                },
                () -> "the group stays " + last.get());
        return last.get().masterAddress();
    }

    @Override
    public void close() {
        admin.close();
        controller.close();
        brokers.forEach(ServerProcess::close);
        namesrv.close();
    }
}
