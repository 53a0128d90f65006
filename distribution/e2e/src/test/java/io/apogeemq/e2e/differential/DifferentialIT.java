package io.apogeemq.e2e.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.GateOnly;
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
@GateOnly
class DifferentialIT {
    private static final int SEEDS = Integer.getInteger("differential.seeds", 3);
    private static final long FIRST_SEED = Long.getLong("differential.firstSeed", 1);

    private static final Path PAGE = Path.of("../../docs/internals/compatibility.md");

    /** Plays wait for timers most of their time. */
    private static final int PLAYS_AT_ONCE = 24;

    private static final List<Function<Stage, Play>> PLAYS =
            List.of(
                    SendPlay::new,
                    PullPlay::new,
                    GroupPlay::new,
                    MembersPlay::new,
                    PlainPopPlay::new,
                    OrderlyPopPlay::new,
                    PriorityPlay::new,
                    LitePlay::new,
                    OneKeyPopPlay::new,
                    LightQueuePlay::new,
                    WaitingPlay::new,
                    OddPlay::new,
                    GrpcPlay::new);

    /** It would disturb the other plays, so it ends before they begin. */
    private static final Function<Stage, Play> ALONE = SettingsPlay::new;

    /** These make no random choice, so only the first seed plays them. */
    private static final List<Function<Stage, Play>> UNSEEDED =
            List.of(ALONE, ChangePlay::new, ClonePlay::new);

    private static final Map<String, String> SETTINGS =
            Map.of(
                    "brokerName",
                    Play.BROKER,
                    "recallMessageEnable",
                    "true",
                    "brokerIP2",
                    "127.0.0.1");

    private record Pair(
            Function<Stage, Play> kind, long seed, Future<Play> apache, Future<Play> ours) {
        List<String> differences(Set<Known> met) throws Exception {
            return Transcript.compare(apache.get().seen, ours.get().seen, met);
        }
    }

    @Test
    void clientsSeeTheSameOnBothBrokers() throws Exception {
        System.out.println("seeds " + FIRST_SEED + " to " + (FIRST_SEED + SEEDS - 1));
        Path folder = Install.folderFor(DifferentialIT.class);
        int proxyPort = TestPorts.next();
        int gatewayPort = TestPorts.next();
        Map<String, String> withGateway = new HashMap<>(SETTINGS);
        withGateway.put("grpcServerPort", Integer.toString(gatewayPort));
        ExecutorService threads = Executors.newFixedThreadPool(PLAYS_AT_ONCE);
        try (var apache = apache(folder.resolve("apache"), proxyPort);
                var ours =
                        OurServers.start(Install.shared(), folder.resolve("ours"), withGateway)) {
            List<Pair> pairs = new ArrayList<>();
            for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
                var theirs =
                        new Stage(apache.nameServers(), apache.brokerAddress(), proxyPort, seed);
                var mine =
                        new Stage(ours.nameServers(), ours.broker().address(), gatewayPort, seed);
                List<Function<Stage, Play>> kinds = new ArrayList<>(PLAYS);
                if (seed == FIRST_SEED) {
                    kinds.addAll(0, UNSEEDED);
                }
                for (Function<Stage, Play> kind : kinds) {
                    pairs.add(
                            new Pair(
                                    kind,
                                    seed,
                                    start(kind, theirs, threads),
                                    start(kind, mine, threads)));
                }
            }

            askApacheAgain(pairs, folder.resolve("apache-again"), threads);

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
                        .dropWhile(line -> !line.equals("## Answers to requests"))
                        .skip(1)
                        .takeWhile(line -> !line.startsWith("#"))
                        .filter(line -> line.startsWith("| ") && !line.startsWith("| case |"))
                        .map(line -> line.substring(2, line.indexOf(" | ")))
                        .toList();

        assertEquals(rows, Known.ALL.stream().map(Known::row).distinct().toList());
    }

    private static ApacheServers apache(Path folder, int proxyPort) {
        Map<String, String> patient = new HashMap<>(SETTINGS);
        patient.put("enableLmq", "true");
        patient.put("enableMultiDispatch", "true");
        // Without these two, Apache's broker refuses sends on a busy machine.
        patient.put("brokerFastFailureEnable", "false");
        patient.put("osPageCacheBusyTimeOutMills", "600000");
        return ApacheServers.withProxy(folder, patient, proxyPort);
    }

    /**
     * Apache's broker does not always agree with itself: on a busy machine it has given an orderly
     * group a message that was still invisible. So a fresh one repeats the plays that differ. Our
     * broker gets no second try.
     */
    private static void askApacheAgain(List<Pair> pairs, Path folder, ExecutorService threads)
            throws Exception {
        List<Pair> differing = new ArrayList<>();
        for (Pair pair : pairs) {
            if (!pair.differences(new HashSet<>()).isEmpty()) {
                differing.add(pair);
            }
        }
        if (differing.isEmpty()) {
            return;
        }
        differences(differing, new HashSet<>()); // prints them
        pairs.removeAll(differing);
        int proxyPort = TestPorts.next();
        try (var apache = apache(folder, proxyPort)) {
            for (Pair old : differing) {
                var stage =
                        new Stage(
                                apache.nameServers(), apache.brokerAddress(), proxyPort, old.seed);
                pairs.add(new Pair(old.kind, old.seed, start(old.kind, stage, threads), old.ours));
            }
            for (Pair pair : pairs) {
                pair.apache.get();
            }
        }
    }

    private static Future<Play> start(
            Function<Stage, Play> kind, Stage stage, ExecutorService threads) throws Exception {
        Future<Play> play = threads.submit(played(kind, stage));
        if (kind.equals(ALONE)) {
            play.get();
        }
        return play;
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
            List<String> found = pair.differences(met);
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
