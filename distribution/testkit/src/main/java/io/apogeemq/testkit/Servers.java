package io.apogeemq.testkit;

import io.apogeemq.admin.operations.metadata.ApplyFile;
import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.common.io.FileTrees;
import io.apogeemq.namesrv.NamesrvConfig;
import io.apogeemq.namesrv.NamesrvServer;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.tls.TlsSettings;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * The running parts of an embedded broker, started in order and closed in reverse.
 *
 * <p>Threads: one starts, any closes.
 */
final class Servers implements AutoCloseable {
    private static final String LOOPBACK = "127.0.0.1";

    private static final Map<String, String> DEFAULTS =
            Map.ofEntries(
                    Map.entry("strictConfig", "true"),
                    Map.entry("brokerName", "broker-a"),
                    Map.entry("bindAddress", LOOPBACK),
                    Map.entry("brokerIP1", LOOPBACK),
                    Map.entry("brokerIP2", LOOPBACK),
                    Map.entry("listenPort", "0"),
                    // Small files; a log file still takes the largest message.
                    Map.entry("mappedFileSizeCommitLog", "5MiB"),
                    Map.entry("mappedFileSizeConsumeQueue", "20000"),
                    Map.entry("mappedFileSizeTimerLog", "64KiB"),
                    Map.entry("maxHashSlotNum", "4096"),
                    Map.entry("maxIndexNum", "16384"),
                    Map.entry("diskSpaceReserve", "0"),
                    // No message expires, however far the clock is advanced.
                    Map.entry("fileReservedTime", "878400"),
                    Map.entry("storeScrubEnable", "false"));

    private final Deque<Runnable> stops = new ArrayDeque<>(); // last first; guarded by this
    private final Path directory;
    private final FastForwardMachine machine;
    private final String nameServerAddress;
    private final String brokerAddress;
    private final Caller caller;
    private final EventLoops loops;
    private final BrokerServer broker;

    /** @param settings of the broker; they override the defaults */
    Servers(Map<String, String> settings) {
        Preload.begin();
        try {
            directory = createDirectory();
            stops.push(this::deleteDirectory);
            TlsSettings tls = TlsSettings.of(values(settings));
            loops = new EventLoops("embedded-broker-io", 1, EventLoops.Transport.NIO, tls);
            stops.push(loops::close);
            loops.tls().prepare();
            machine = new FastForwardMachine(Machine.of(loops).awaitingDispatch());

            var listening = Map.of("bindAddress", LOOPBACK, "listenPort", "0");
            var nameServer = new NamesrvServer(NamesrvConfig.of(directory, listening), loops);
            stops.push(nameServer::close);
            nameServer.start();
            nameServerAddress = LOOPBACK + ':' + nameServer.port();

            broker = new BrokerServer(brokerConfig(settings), machine, RoomyDisk.files());
            stops.push(broker::close);
            broker.start();
            brokerAddress = broker.address();

            caller = machine.client();
            stops.push(caller::close);
        } catch (RuntimeException | Error e) {
            closeAfter(e);
            throw e;
        }
    }

    private BrokerConfig brokerConfig(Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(DEFAULTS);
        all.put("namesrvAddr", nameServerAddress);
        all.putAll(settings);
        return BrokerConfig.of(values(all), Optional.empty(), directory);
    }

    private static ConfigValues values(Map<String, String> settings) {
        List<String> words =
                settings.entrySet().stream().map(it -> it.getKey() + '=' + it.getValue()).toList();
        return BrokerConfigKeys.SCHEMA.resolver().words(words).resolve();
    }

    Path directory() {
        return directory;
    }

    FastForwardMachine machine() {
        return machine;
    }

    String nameServerAddress() {
        return nameServerAddress;
    }

    String brokerAddress() {
        return brokerAddress;
    }

    void apply(ApplyFile file) {
        file.applyTo(broker, loops, LoggerFactory.getLogger(EmbeddedBroker.class)::warn);
    }

    /** For requests of the kit itself. */
    Caller caller() {
        return caller;
    }

    /** Stops every part, even if one of them throws. */
    @Override
    public synchronized void close() {
        Runnable stop = stops.poll();
        if (stop != null) {
            try {
                stop.run();
            } catch (RuntimeException | Error e) {
                closeAfter(e);
                throw e;
            }
            close();
        }
    }

    /** The first failure is the cause of later ones, which must not hide it. */
    private void closeAfter(Throwable first) {
        try {
            close();
        } catch (RuntimeException | Error later) {
            first.addSuppressed(later);
        }
    }

    private static Path createDirectory() {
        try {
            return Files.createTempDirectory("apogeemq-");
        } catch (IOException e) {
            throw new UncheckedIOException("no temporary folder for the embedded broker", e);
        }
    }

    private void deleteDirectory() {
        try {
            FileTrees.delete(directory);
        } catch (IOException e) {
            throw new UncheckedIOException("folder '" + directory + "' can't be deleted", e);
        }
    }
}
