package io.apogeemq.e2e.soak;

import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.remoting.client.FaultyProxy;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** A server behind a proxy, which is the only way to it. */
record Node(String name, ServerProcess process, FaultyProxy proxy) implements AutoCloseable {
    /** Reports buffers that are collected without a release, and counts memory outside the heap. */
    private static final String JAVA_OPTIONS =
            "-Dio.netty.leakDetection.level=advanced -XX:NativeMemoryTracking=summary";

    private static final String BROKER_PROXIES = "127.0.0.2";

    static Node namesrv(Install install, Path folder, String name) {
        ServerProcess process = ServerProcess.namesrv(install, folder.resolve(name), JAVA_OPTIONS);
        return new Node(name, process, new FaultyProxy(process.port()));
    }

    /** Its proxy listens where the broker says that it is: on its port, at another address. */
    static Node broker(Install install, Path folder, String name, String nameServers) {
        Map<String, String> settings = new HashMap<>();
        settings.put("bindAddress", "127.0.0.1");
        settings.put("brokerIP1", BROKER_PROXIES);
        settings.put("registerNameServerPeriod", "10000");
        settings.put("mappedFileSizeCommitLog", Integer.toString(64 << 20));
        settings.put("messageDelayLevel", "1s 2s 5s");
        settings.put("transactionTimeOut", "2000");
        settings.put("transactionCheckInterval", "2000");
        settings.put("transactionCheckMax", "10000");
        ServerProcess process =
                ServerProcess.broker(
                        install, folder.resolve(name), nameServers, settings, JAVA_OPTIONS);
        return new Node(
                name, process, new FaultyProxy(BROKER_PROXIES, process.port(), process.port()));
    }

    /** For clients and other servers. */
    String address() {
        return proxy.address();
    }

    @Override
    public void close() {
        process.close();
        proxy.close();
    }

    @Override
    public String toString() {
        return name;
    }
}
