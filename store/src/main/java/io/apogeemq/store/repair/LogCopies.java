package io.apogeemq.store.repair;

import java.time.Duration;
import java.util.List;

/** Finds the other copies of a log. The broker implements it with the network. Safe for any thread. */
public interface LogCopies {

    /** A log without copies. */
    LogCopies NONE = new Fixed(List.of());

    /** Copies that are always at hand, such as files. */
    record Fixed(List<LogCopy> copies) implements LogCopies {
        @Override
        public boolean mayExist() {
            return !copies.isEmpty();
        }

        @Override
        public Duration patience() {
            return Duration.ZERO;
        }

        @Override
        public Session open() {
            return new Session(copies, () -> {});
        }
    }

    /** The copies that are known at one moment, and what ends the connections to them. */
    record Session(List<LogCopy> copies, Runnable onClose) implements AutoCloseable {
        @Override
        public void close() {
            onClose.run();
        }
    }

    /** Whether the log was ever copied. Never waits. */
    boolean mayExist();

    /** How long to wait for a copy that does not answer. */
    Duration patience();

    /** Whether consumers wait for such a copy even longer, until it answers. Never waits. */
    default boolean holdsConsumers() {
        return false;
    }

    /** May wait for the network. */
    Session open();
}
