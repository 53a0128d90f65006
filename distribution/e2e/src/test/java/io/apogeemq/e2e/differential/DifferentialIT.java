package io.apogeemq.e2e.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.e2e.ApacheServers;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OurServers;
import io.apogeemq.e2e.differential.Play.Stage;
import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/**
 * Every difference between Apache's broker and ours that a play can see is a documented one.
 * {@code -Ddifferential.seeds} says how many seeds are played, from {@code -Ddifferential.firstSeed} on.
 */
class DifferentialIT {
    private static final int SEEDS = Integer.getInteger("differential.seeds", 3);
    private static final long FIRST_SEED = Long.getLong("differential.firstSeed", 1);

    private static final Path PAGE = Path.of("../../docs/reference/compatibility.md");

    /** Plays wait for timers most of their time. */
    private static final int PLAYS_AT_ONCE = 24;

    private static final List<Function<Stage, Play>> PLAYS =
            List.of(
                    SendPlay::new,
                    PullPlay::new,
                    GroupPlay::new,
                    PlainPopPlay::new,
                    OrderlyPopPlay::new,
                    WaitingPlay::new,
                    OddPlay::new,
                    GrpcPlay::new);

    private static final Map<String, String> SETTINGS =
            Map.of(
                    "brokerName",
                    Play.BROKER,
                    "recallMessageEnable",
                    "true",
                    "brokerIP2",
                    "127.0.0.1");

    private record Pair(Future<Play> apache, Future<Play> ours) {}

    @Test
    void clientsSeeTheSameOnBothBrokers() throws Exception {
        System.out.println("seeds " + FIRST_SEED + " to " + (FIRST_SEED + SEEDS - 1));
        Path folder = Install.folderFor(DifferentialIT.class);
        int proxyPort = TestPorts.next();
        int gatewayPort = TestPorts.next();
        Map<String, String> withGateway = new HashMap<>(SETTINGS);
        withGateway.put("grpcServerPort", Integer.toString(gatewayPort));
        Map<String, String> patient = new HashMap<>(SETTINGS);
        // Without these two, Apache's broker refuses sends on a busy machine.
        patient.put("brokerFastFailureEnable", "false");
        patient.put("osPageCacheBusyTimeOutMills", "600000");
        ExecutorService threads = Executors.newFixedThreadPool(PLAYS_AT_ONCE);
        try (var apache = ApacheServers.withProxy(folder.resolve("apache"), patient, proxyPort);
                var ours =
                        OurServers.start(Install.shared(), folder.resolve("ours"), withGateway)) {
            List<Pair> pairs = new ArrayList<>();
            for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
                var theirs =
                        new Stage(apache.nameServers(), apache.brokerAddress(), proxyPort, seed);
                var mine =
                        new Stage(ours.nameServers(), ours.broker().address(), gatewayPort, seed);
                for (Function<Stage, Play> kind : PLAYS) {
                    pairs.add(
                            new Pair(
                                    threads.submit(played(kind, theirs)),
                                    threads.submit(played(kind, mine))));
                }
            }

            Set<Known> met = new HashSet<>();
            assertEquals("", differences(pairs, met));
            assertEquals(
                    List.of(),
                    Known.ALL.stream().filter(it -> !met.contains(it)).toList(),
                    "documented differences that did not show");
            assertEquals(List.of(), ours.broker().logged("ERROR"));
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void theTestAndThePageListTheSameDifferences() throws IOException {
        List<String> rows =
                Files.readAllLines(PAGE).stream()
                        .dropWhile(line -> !line.equals("### Answers to requests"))
                        .skip(1)
                        .takeWhile(line -> !line.startsWith("#"))
                        .filter(line -> line.startsWith("| ") && !line.startsWith("| case |"))
                        .map(line -> line.substring(2, line.indexOf(" | ")))
                        .toList();

        assertEquals(rows, Known.ALL.stream().map(Known::row).distinct().toList());
    }

    private static Callable<Play> played(Function<Stage, Play> kind, Stage stage) {
        return () -> {
            Play play = kind.apply(stage);
            try (play) {
                play.play();
            } catch (RuntimeException | AssertionError e) {
                // The steps before it tell more than the failure. The port makes it a difference.
                play.seen.see("the play ends", e + " at " + stage.broker());
                e.printStackTrace(System.out);
            }
            return play;
        };
    }

    private static String differences(List<Pair> pairs, Set<Known> met) throws Exception {
        StringBuilder report = new StringBuilder();
        int steps = 0;
        for (Pair pair : pairs) {
            Play apache = pair.apache().get();
            List<String> found = Transcript.compare(apache.seen, pair.ours().get().seen, met);
            if (!found.isEmpty()) {
                report.append("\n== ").append(apache.name("")).append('\n');
                report.append(String.join("\n", found));
            }
            steps += apache.seen.size();
        }
        System.out.println(steps + " observations of " + pairs.size() + " plays" + report);
        return report.toString();
    }
}
