package io.apogeemq.testkit;

import io.apogeemq.broker.BrokerServer;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.server.ConnectionLimit;
import java.lang.reflect.Field;
import java.util.HashSet;
import java.util.Set;

/**
 * Loads the broker's classes on a second thread, while the first starts Netty and the NameServer.
 * Loading is most of the first start in a JVM.
 *
 * <p>Threads: its own, which ends by itself.
 */
final class Preload implements Runnable {
    /** Of our packages, also after relocation. */
    private static final String PREFIX = BrokerServer.class.getPackageName().replace("broker", "");

    private final Set<Class<?>> loaded = new HashSet<>();

    private Preload() {}

    /** Returns at once. Call it before Netty is used. */
    static void begin() {
        // Netty's events would load the flight recorder. Relocation renames this key with our
        // Netty.
        System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
        Thread thread = new Thread(new Preload(), "embedded-broker-preload");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void run() {
        // These two run initializers. Those of fastjson2 have had cycles, but every thread
        // enters them by the same call, so a second one only waits.
        ConnectionLimit.ofThisProcess();
        WireJson.object("{}");
        load(BrokerServer.class);
    }

    /** Loads and verifies, but runs no initializer: two threads could deadlock in those. */
    private void load(Class<?> type) {
        if (type.getName().startsWith(PREFIX) && loaded.add(type)) {
            for (Field field : type.getDeclaredFields()) {
                load(field.getType());
            }
        }
    }
}
