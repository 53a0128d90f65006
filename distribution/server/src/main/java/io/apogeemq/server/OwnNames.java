package io.apogeemq.server;

import io.apogeemq.common.config.ConfigSetting;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.node.NodeFiles;
import io.apogeemq.node.NodeNetwork;
import io.apogeemq.node.NodeSettings;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits until DNS knows the names under which a server listens or is advertised. At a boot, or in a new
 * pod, they may appear later than the process. The names of other servers are looked up at each use.
 *
 * @param isKnown asks DNS
 * @param say shows a line to the operator at once
 */
record OwnNames(Predicate<String> isKnown, Duration pause, Consumer<String> say) {
    private static final Logger log = LoggerFactory.getLogger(OwnNames.class);
    private static final Set<String> KEYS = Set.of("nodeName", "brokerIP1", "bindAddress");

    /** Any other text will never be known, so the server refuses it. */
    private static final Pattern HOST_NAME = Pattern.compile("(?=.*\\p{Alpha})\\p{Alnum}[\\w.-]*");

    static final OwnNames IN_DNS =
            new OwnNames(
                    host -> !new InetSocketAddress(host, 0).isUnresolved(),
                    Duration.ofSeconds(1),
                    line -> System.err.println("warning: " + line));

    /** @param parts their stop ends the wait */
    void await(ConfigValues values, Parts parts) {
        for (ConfigSetting setting : values.settings()) {
            if (KEYS.contains(setting.key().name())
                    && HOST_NAME.matcher(setting.text()).matches()
                    && !isKnown.test(setting.text())) {
                String line =
                        values.problem(
                                        setting.key(),
                                        "DNS does not know that name yet, so the start waits for it")
                                .message();
                await(() -> isKnown.test(setting.text()), line, parts);
            }
        }
    }

    /** A node that has run before may have come back with the former address of another. A new one has the wrong folder. */
    void awaitOwnAddress(NodeSettings node, Parts parts) {
        var network = new NodeNetwork(node);
        Optional<String> other = network.otherNodeHere();
        if (other.isPresent() && Files.exists(node.folder().resolve(NodeFiles.JOINED))) {
            String line =
                    "DNS says that this machine is '%s', so the start of '%s' waits; correct the names, or start the folder of that node"
                            .formatted(other.get(), node.name());
            await(() -> network.otherNodeHere().isEmpty(), line, parts);
        }
    }

    private void await(BooleanSupplier isOver, String line, Parts parts) {
        log.warn("{}", line);
        say.accept(line);
        while (!isOver.getAsBoolean() && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(pause.toNanos());
            parts.requireNoStop();
        }
    }
}
