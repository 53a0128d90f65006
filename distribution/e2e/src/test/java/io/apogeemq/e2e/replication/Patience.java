package io.apogeemq.e2e.replication;

import java.util.stream.Stream;

/** Settings for tests in which a busy machine must not cause an election, or drop a slave. */
public final class Patience {
    private Patience() {}

    /** These settings, behind limits that no healthy member reaches. */
    public static String[] with(String... settings) {
        return Stream.concat(
                        Stream.of(
                                "controllerHeartBeatTimeoutMills=60000",
                                "haMaxTimeSlaveNotCatchup=1m"),
                        Stream.of(settings))
                .toArray(String[]::new);
    }
}
