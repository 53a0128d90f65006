package io.apogeemq.e2e;

import io.apogeemq.remoting.server.TestPorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Apache's own NameServer and broker, release 5.5, as processes with small heaps. */
public final class ApacheServers implements Servers {
    private final int namesrvPort = TestPorts.next();
    private final OsProcess namesrv;
    private final ApacheBroker broker;

    /** Starts both and waits until they are ready. */
    public ApacheServers(Path folder) {
        this(folder, Map.of());
    }

    /** The same with settings of the broker. */
    public ApacheServers(Path folder, Map<String, String> settings) {
        this(folder, settings, broker -> {});
    }

    /** The same with the proxy in the broker's process. */
    public static ApacheServers withProxy(Path folder, Map<String, String> settings, int grpcPort) {
        return new ApacheServers(folder, settings, broker -> broker.addProxy(grpcPort));
    }

    private ApacheServers(
            Path folder, Map<String, String> settings, Consumer<ApacheBroker> prepare) {
        this.namesrv = ApacheRelease.V5_5.namesrv(folder, namesrvPort);
        Map<String, String> all = new TreeMap<>(settings);
        all.putIfAbsent("brokerName", "apache");
        all.put("enablePropertyFilter", "true");
        this.broker = new ApacheBroker(folder, nameServers(), all);
        try {
            prepare.accept(broker);
            broker.start();
        } catch (RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    /** A single controller of Apache's that is ready. */
    public static OsProcess controller(Path folder, String address) {
        List<String> settings =
                List.of(
                        "controllerDLegerGroup=controllers",
                        "controllerDLegerSelfId=n0",
                        "controllerDLegerPeers=n0-" + address,
                        "controllerStorePath=" + folder.resolve("store"),
                        "scanNotActiveBrokerInterval=1000",
                        "mappedFileSize=" + (16 << 20));
        return ApacheBroker.java(
                ApacheRelease.V5_5,
                folder,
                "apache-controller",
                "-Xmx128m",
                "org.apache.rocketmq.controller.ControllerStartup",
                ApacheBroker.config(folder, "controller.conf", settings));
    }

    @Override
    public String nameServers() {
        return "127.0.0.1:" + namesrvPort;
    }

    public String brokerAddress() {
        return broker.address();
    }

    @Override
    public void restartBroker() {
        broker.stop();
        broker.start();
    }

    @Override
    public void crashBroker() {
        broker.kill();
        broker.start();
    }

    @Override
    public void close() {
        broker.close();
        namesrv.close();
    }
}
