package io.apogeemq.e2e.deploy;

import static io.apogeemq.common.SkipReasons.NOT_SHOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A shell in a newly unpacked distribution, with the machine's Docker engine. Without an engine, the test is not shown.
 *
 * <p>Scripts give what they create the label in {@code $LABEL}, as Compose does, and only that is removed. Confined to the
 * test's thread.
 */
final class Docker implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(15);
    private static final String REMOVE =
            """
            for kind in container network volume; do
                [ $kind = container ] && all=--all || all=
                [ $kind = network ] && force= || force=--force
                [ $kind = container ] && force="$force --volumes"
                for it in $(docker $kind ls $all --quiet --filter "label=$LABEL"); do docker $kind rm $force $it; done
            done
            """;

    private final Path folder;
    private final Path home;
    private final Map<String, String> environment = new HashMap<>();

    /** @param project its name for Compose, which must not be that of a user's own */
    Docker(Path folder, String project) {
        this.folder = folder;
        List<String> trial = List.of("sh", "-c", "docker info && docker compose version");
        try (OsProcess shell = OsProcess.start("engine", folder, Map.of(), trial)) {
            assumeTrue(
                    shell.awaitExit(PATIENCE) == 0,
                    NOT_SHOWN + "needs a Docker engine with Compose");
        }
        home = Install.in(folder.resolve(project)).home();
        export("COMPOSE_PROJECT_NAME", project);
        export("LABEL", "com.docker.compose.project=" + project);
        export("DISTRIBUTION", home.toString());
        run(REMOVE); // what a killed run has left
    }

    Path home() {
        return home;
    }

    /** For all later scripts. */
    void export(String variable, String value) {
        environment.put(variable, value);
    }

    /** Runs a script that must succeed, and returns its output. */
    String run(String script) {
        List<String> command = List.of("sh", "-ec", "cd \"$DISTRIBUTION\"\n" + script);
        try (OsProcess shell = OsProcess.start("shell", folder, environment, command)) {
            shell.closeInput();
            assertEquals(0, shell.awaitExit(PATIENCE), () -> script + "\n" + shell);
            return String.join("\n", shell.out());
        }
    }

    @Override
    public void close() {
        run(
                "for it in $(docker ps --all --quiet --filter \"label=$LABEL\"); do docker logs $it >../$it.log 2>&1 || true; done\n"
                        + REMOVE);
    }
}
