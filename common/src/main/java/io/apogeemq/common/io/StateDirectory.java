package io.apogeemq.common.io;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** The directory in which servers keep {@code data/} and {@code logs/} by default. */
public final class StateDirectory {
    private static final String VARIABLE = "APOGEE_STATE_DIR";

    /** What to do if it is read-only. */
    public static final String ADVICE =
            "set " + VARIABLE + " to a writable directory for data and logs";

    private StateDirectory() {}

    /** The one that the environment names, else the installation. */
    public static Path of(Path home, Map<String, String> environment) {
        return given(environment).orElse(home);
    }

    /** The one that the environment names. */
    public static Optional<Path> given(Map<String, String> environment) {
        String given = environment.getOrDefault(VARIABLE, "");
        return given.isEmpty() ? Optional.empty() : Optional.of(Path.of(given).toAbsolutePath());
    }
}
