package io.apogeemq.common.config;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Where a node is stricter than the settings that its running servers have read, such as by the defaults that it has returned
 * to since its start.
 *
 * <p>Threads: safe for any thread.
 */
public final class Lockdown {
    private final Map<String, String> settings = new ConcurrentHashMap<>();
    private volatile boolean trustsOnlyRegistrations;

    /** For a node. Its own servers all sign, so only Apache's brokers need a trusted address, and only to register. */
    public void trustOnlyRegistrations() {
        trustsOnlyRegistrations = true;
    }

    public boolean trustsOnlyRegistrations() {
        return trustsOnlyRegistrations;
    }

    public void add(ConfigKey key, String value) {
        settings.put(key.name(), value);
    }

    public boolean has(ConfigKey key) {
        return settings.containsKey(key.name());
    }

    /** The values by the names of their keys. */
    public Map<String, String> settings() {
        return Map.copyOf(settings);
    }
}
