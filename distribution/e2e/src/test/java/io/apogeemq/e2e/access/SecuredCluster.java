package io.apogeemq.e2e.access;

import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.failover.NodeSeat;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.common.error.MqException;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.replication.FillingDisk;
import io.apogeemq.namesrv.NamesrvConfig;
import io.apogeemq.namesrv.NamesrvServer;
import io.apogeemq.namesrv.controller.ControllerServer;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.tls.TlsSettings;
import io.apogeemq.remoting.transport.EventLoops;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Servers in this process, each with settings and TLS of its own. A server that is started again under
 * its name has the same port and files. Only servers that have run before may start at once.
 */
final class SecuredCluster implements AutoCloseable {
    private static final String NAME_SERVER = "namesrv";

    private static final Settings SMALL_STORE =
            new Settings(
                    Map.of(
                            "brokerName", "group",
                            "brokerIP1", "127.0.0.1",
                            "brokerIP2", "127.0.0.1",
                            "maxMessageSize", "100000",
                            "mappedFileSizeCommitLog", "4m",
                            "mappedFileSizeConsumeQueue", "20000",
                            "maxHashSlotNum", "1000",
                            "maxIndexNum", "4000",
                            "diskSpaceReserve", "64k"));

    private final Path directory;
    private final Map<String, Integer> ports = new HashMap<>();
    private final Map<String, Runnable> stops = Collections.synchronizedMap(new LinkedHashMap<>());
    private EventLoops shared; // null: each server has its own

    SecuredCluster(Path directory) {
        this.directory = directory;
    }

    /** Lets all servers use these io threads, in the way of a node. */
    SecuredCluster sharing(EventLoops loops) {
        loops.separateRouting();
        shared = loops;
        return this;
    }

    String address(String name) {
        return "127.0.0.1:" + port(name);
    }

    String nameServers() {
        return address(NAME_SERVER);
    }

    private int port(String name) {
        return ports.computeIfAbsent(name, it -> TestPorts.next());
    }

    void startNameServer(Settings settings) {
        startNameServer(NAME_SERVER, settings);
    }

    void startNameServer(String name, Settings settings) {
        EventLoops loops = replace(name, settings);
        var server = new NamesrvServer(config(name, settings), loops.routing());
        keep(name, server::close, loops);
        server.start();
    }

    /** The names of controllers are their ids. */
    ControllerServer startController(String name, List<String> all, Settings settings) {
        List<String> peers = all.stream().map(it -> it + '-' + address(it)).toList();
        Settings member =
                settings.with("controllerDLegerSelfId", name)
                        .with("controllerDLegerPeers", String.join(";", peers))
                        .with(
                                "controllerStorePath",
                                directory.resolve(name).resolve("raft").toString());
        EventLoops loops = replace(name, settings);
        ControllerServer server =
                NamesrvServer.controllerAlone(config(name, member), loops.control());
        keep(name, server::close, loops);
        server.start();
        return server;
    }

    private NamesrvConfig config(String name, Settings settings) {
        return NamesrvConfig.of(directory.resolve(name), listening(name).and(settings).values());
    }

    BrokerServer startBroker(String name, Settings settings) {
        return startBroker(name, settings, values -> Optional.empty());
    }

    /** @param seat gets the broker's settings */
    BrokerServer startBroker(
            String name, Settings settings, Function<ConfigValues, Optional<NodeSeat>> seat) {
        Settings all =
                SMALL_STORE.and(listening(name)).with("namesrvAddr", nameServers()).and(settings);
        var config =
                BrokerConfig.of(
                        BrokerConfigKeys.SCHEMA.resolver().words(all.words()).resolve(),
                        Optional.of(directory.resolve(name + ".conf")),
                        directory.resolve(name));
        EventLoops loops = replace(name, settings);
        var server =
                new BrokerServer(
                        config,
                        Machine.of(loops).awaitingDispatch(),
                        new FillingDisk(),
                        seat.apply(config.values()));
        keep(name, server::close, loops);
        server.start();
        return server;
    }

    private Settings listening(String name) {
        return Settings.NONE
                .with("bindAddress", "127.0.0.1")
                .with("listenPort", Integer.toString(port(name)));
    }

    private EventLoops replace(String name, Settings settings) {
        stop(name);
        if (shared != null) {
            return shared;
        }
        var loops =
                new EventLoops(
                        name + "-io",
                        1,
                        EventLoops.Transport.AUTO,
                        TlsSettings.of(settings.values()));
        stops.put(name, loops::close);
        return loops;
    }

    private void keep(String name, Runnable close, EventLoops loops) {
        stops.put(
                name,
                () -> {
                    close.run();
                    if (shared == null) {
                        loops.close();
                    }
                });
    }

    /** False if no such server runs. */
    boolean stop(String name) {
        Optional<Runnable> stop = Optional.ofNullable(stops.remove(name));
        stop.ifPresent(Runnable::run);
        return stop.isPresent();
    }

    /** Servers that start or change their role may fail a request. */
    static void await(String what, BooleanSupplier condition) {
        String[] lastFailure = {""};
        Deadline.await(
                () -> {
                    try {
                        return condition.getAsBoolean();
                    } catch (MqException e) {
                        lastFailure[0] = e.getMessage();
                        return false;
                    }
                },
                () -> "not true that " + what + " " + lastFailure[0]);
    }

    @Override
    public void close() {
        List<String> names = new ArrayList<>(stops.keySet());
        Collections.reverse(names);
        names.forEach(this::stop);
    }
}
