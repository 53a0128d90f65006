package io.apogeemq.e2e.languages;

import java.io.IOException;

/** Programs that run while {@link ClientsIT} restarts and kills their nodes. Confined to the test's thread. */
interface Passengers extends AutoCloseable {
    /** Returns when they work. */
    void board() throws IOException;

    /** Waits until they work after a restart. */
    default void awaitTraffic() {}

    /** Returns what to do right after the kill. */
    default Runnable brace() {
        return () -> {};
    }

    /** Waits until they work while a node is dead. */
    default void outlastTheKill() {
        awaitTraffic();
    }

    /** Checks what they have seen, when the cluster is whole again. */
    default void finish() {}

    @Override
    void close();
}
