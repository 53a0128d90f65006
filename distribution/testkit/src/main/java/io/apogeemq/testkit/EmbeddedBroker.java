package io.apogeemq.testkit;

import static java.util.Objects.requireNonNull;

import io.apogeemq.admin.operations.metadata.ApplyFile;
import io.apogeemq.common.error.MqException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * A NameServer and a Broker in this process, on free loopback ports and in a temporary folder.
 *
 * <pre>{@code
 * try (EmbeddedBroker broker = EmbeddedBroker.builder().topics("orders").start()) {
 *     send(broker.nameServerAddress(), reminderInTwoHours);
 *     broker.advanceClock(Duration.ofHours(2));
 *     ...
 * }
 * }</pre>
 *
 * <p>Threads: safe for any thread. Several can run in one process.
 */
public final class EmbeddedBroker implements AutoCloseable {
    private static final int QUEUES = 4; // as in a topic that is created on first use
    private static final Duration STEP_PAUSE = Duration.ofMillis(20);
    private static final Duration ADVANCE_TIMEOUT = Duration.ofSeconds(30);

    private final Servers servers;
    private final BrokerAdmin admin;

    private EmbeddedBroker(Servers servers) {
        this.servers = servers;
        this.admin = new BrokerAdmin(servers.caller(), servers.brokerAddress());
    }

    /** Starts one with default settings. Topics and groups are created on first use. */
    public static EmbeddedBroker start() {
        return builder().start();
    }

    /** Creates a builder with default settings. */
    public static Builder builder() {
        return new Builder();
    }

    /** What clients are given as their NameServer: {@code 127.0.0.1:port}. */
    public String nameServerAddress() {
        return servers.nameServerAddress();
    }

    /** The broker's own address, for admin tools. */
    public String brokerAddress() {
        return servers.brokerAddress();
    }

    /** The temporary folder with all files; {@link #close} deletes it. */
    public Path directory() {
        return servers.directory();
    }

    /** Creates a topic with four queues. Clients can find it when this returns. */
    public void createTopic(String topic) {
        createTopic(topic, QUEUES);
    }

    /** Creates a topic, or sets the number of its queues. */
    public void createTopic(String topic, int queues) {
        admin.createTopic(requireNonNull(topic, "topic"), queues);
    }

    /**
     * Creates a consumer group with its retry and dead-letter topics. Apache's consumers take up to
     * 30 seconds to notice a topic that did not exist when they started.
     */
    public void createGroup(String group) {
        admin.createGroup(requireNonNull(group, "group"));
    }

    /**
     * Creates or updates what a YAML file declares, as {@code mqadmin apply} does. Groups also get
     * their retry and dead-letter topics.
     *
     * @throws IllegalArgumentException with the line of each mistake
     */
    public void apply(Path file) {
        try {
            var declared = new ApplyFile(requireNonNull(file, "file"), System.getenv());
            servers.apply(declared);
            declared.groups().forEach(admin::createMissingTopicsOf);
        } catch (MqException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /**
     * The number of messages that have arrived in a topic, consumed or not; 0 if there is no such
     * topic. A delayed message counts once it is due.
     */
    public long messageCount(String topic) {
        return admin.messageCount(requireNonNull(topic, "topic"));
    }

    /** The time of the broker's clock: that of the system plus all advances. */
    public Instant now() {
        return Instant.ofEpochMilli(servers.machine().millis());
    }

    /**
     * Sets the broker's clock forward. Delayed messages and retries that become due are delivered
     * moments later, and producers are asked about open transactions. Connections, queue locks and
     * registrations do not age.
     *
     * @throws IllegalArgumentException if the time is negative, or all advances exceed ten years
     */
    public void advanceClock(Duration time) {
        servers.machine().advance(requireNonNull(time, "time"));
    }

    /**
     * Advances the clock by a step, again and again, until a condition holds. For retries, each of
     * which begins to wait only when the one before it has failed.
     *
     * @throws AssertionError if the condition does not hold within 30 seconds of real time
     */
    public void advanceClockUntil(Duration step, BooleanSupplier condition) {
        Instant began = now();
        long deadlineNanos = System.nanoTime() + ADVANCE_TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadlineNanos > 0 || Thread.currentThread().isInterrupted()) {
                throw new AssertionError(
                        "the condition does not hold, although the broker's clock went from "
                                + began
                                + " to "
                                + now());
            }
            advanceClock(step);
            LockSupport.parkNanos(STEP_PAUSE.toNanos());
        }
    }

    /** Stops both servers and deletes their files. Close the clients first. */
    @Override
    public void close() {
        servers.close();
    }

    /** What a broker has when it starts. Threads: confined to its creator. */
    public static final class Builder {
        private final Set<String> topics = new LinkedHashSet<>();
        private final Set<String> groups = new LinkedHashSet<>();
        private final List<Path> files = new ArrayList<>();
        private final Map<String, String> settings = new LinkedHashMap<>();

        private Builder() {}

        /** See {@link EmbeddedBroker#createTopic(String)}. */
        public Builder topics(String... names) {
            topics.addAll(List.of(names));
            return this;
        }

        /** See {@link EmbeddedBroker#createGroup}. */
        public Builder groups(String... names) {
            groups.addAll(List.of(names));
            return this;
        }

        /** See {@link EmbeddedBroker#apply}. */
        public Builder apply(Path file) {
            files.add(requireNonNull(file, "file"));
            return this;
        }

        /** A setting of the broker, as in {@code broker.conf}. An unknown key stops the start. */
        public Builder setting(String key, String value) {
            settings.put(requireNonNull(key, "key"), requireNonNull(value, "value"));
            return this;
        }

        /** Starts both servers. Clients can use them when this returns. */
        public EmbeddedBroker start() {
            EmbeddedBroker broker = new EmbeddedBroker(new Servers(settings));
            try {
                topics.forEach(broker::createTopic);
                groups.forEach(broker::createGroup);
                files.forEach(broker::apply);
                return broker;
            } catch (RuntimeException e) {
                broker.close();
                throw e;
            }
        }
    }
}
