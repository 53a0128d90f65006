package io.apogeemq.remoting.vitals;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigProblem;
import io.apogeemq.remoting.protocol.inspect.Vitals;
import io.apogeemq.remoting.tls.TlsFiles;
import io.apogeemq.remoting.tls.TlsSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reads the files of a process as its next start would. A running server keeps the last good ones, so nothing else shows a mistake.
 *
 * <p>Threads: any that may block on the disk; guarded by its monitor.
 */
public final class Rehearsal {
    /** A result is reused for so many times as long as it took, so that those who ask can't keep a core busy. */
    private static final int REST = 20;

    private static final long MAX_REST_NANOS = Duration.ofSeconds(10).toNanos();

    private final Clock clock;
    private Supplier<TlsSettings> settings;
    private Optional<String> node = Optional.empty();
    private Vitals.NextStart latest; // null: none yet
    private Object checked; // the inputs that gave it; null: it is a failure
    private long dueNanos;

    Rehearsal(Clock clock, TlsSettings running) {
        this.clock = clock;
        this.settings = () -> running;
    }

    /** @param reading reads and checks all settings, throws what a start would, and changes nothing */
    public synchronized void readSettingsBy(Supplier<TlsSettings> reading) {
        settings = reading;
    }

    /** The process is a node, which clients reach under this name. */
    public synchronized void belongToNode(String name) {
        node = Optional.of(name);
    }

    synchronized boolean isOfNode() {
        return node.isPresent();
    }

    public synchronized Vitals.NextStart run() {
        long begin = clock.nanoTime();
        if (latest == null || begin - dueNanos >= 0) {
            latest = read();
            long end = clock.nanoTime();
            dueNanos = end + Math.min(MAX_REST_NANOS, REST * (end - begin));
        }
        return latest;
    }

    private Vitals.NextStart read() {
        Object before = checked;
        checked = null;
        try {
            TlsSettings tls = settings.get();
            Object inputs = List.of(node, TlsFiles.fingerprint(tls));
            Vitals.NextStart result = inputs.equals(before) ? latest : check(tls);
            checked = inputs;
            return result;
        } catch (ConfigException e) {
            return Vitals.NextStart.failing(
                    e.problems().stream().map(Rehearsal::place).distinct().toList());
        } catch (RuntimeException e) {
            return Vitals.NextStart.failing(List.of(String.valueOf(e.getMessage())));
        }
    }

    private Vitals.NextStart check(TlsSettings tls) {
        // Only a node's authorities are handed to applications.
        return new Vitals.NextStart(
                List.of(),
                TlsFiles.expiries(tls),
                TlsFiles.withoutName(tls, node),
                node.isPresent() ? TlsFiles.withoutRoot(tls) : List.of());
    }

    /** The text of a problem may quote a secret, and so may the key of a broken line. */
    private static String place(ConfigProblem problem) {
        boolean isLine = problem.source().matches(".*:\\d+");
        return "the setting "
                + (isLine ? "at " + problem.source() : problem.key())
                + " is wrong, or the file that it names";
    }
}
