package io.apogeemq.compare.catchup;

import io.apogeemq.compare.load.Bystanders;
import io.apogeemq.compare.load.MixedBacklog;
import io.apogeemq.compare.method.Linux;
import io.apogeemq.compare.method.Machine;
import io.apogeemq.compare.method.Method;
import io.apogeemq.compare.method.Sample;
import io.apogeemq.compare.servers.Build;
import io.apogeemq.compare.servers.Cgroups;
import io.apogeemq.compare.servers.Loads;
import io.apogeemq.compare.servers.Servers;
import io.apogeemq.compare.servers.Site;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.Callable;

/** Runs one of the benchmarks from the start of its servers to their end. */
public final class CatchUp {
    public static final String ONE_BROKER = "catch-up";
    public static final String NODES = "catch-up-nodes";

    /** Twice what the disk gives. Less would leave the rare topic too few messages. */
    private static final int MESSAGES_PER_SECOND_OF_ROUND = 400_000;

    /** The part of the command line that counts here. */
    public interface Choices {
        Build ours();

        Optional<Build> rival();

        boolean hasUsualRival();

        OptionalInt rounds();

        OptionalInt seconds();

        int warmUpRounds();

        Path data();

        Path results();
    }

    final Choices settings;
    final Duration round;
    final int turns;
    final Ranges table = new Ranges();

    private final String name;
    private final Path folder;
    private final Loads loads;
    private final List<Site> sites = new ArrayList<>();
    private final StringBuilder text = new StringBuilder();
    private final Machine machine = new Linux();
    private double foreignShare;

    public CatchUp(String name, Choices settings) {
        this.name = name;
        this.settings = settings;
        folder = settings.results().resolve(name);
        loads = new Loads(settings.ours(), settings.data(), folder);
        round = Duration.ofSeconds(settings.seconds().orElse(5));
        turns =
                settings.rounds()
                        .orElse(name.equals(NODES) ? Method.MIN_ROUNDS : Method.DEFAULT_ROUNDS);
    }

    /** Prints the result, and returns whether it is valid. */
    public boolean run() {
        try {
            if (name.equals(NODES)) {
                new OnNodes(this).run();
            } else {
                new OnOneBroker(this).run();
            }
        } catch (Exception e) {
            e.printStackTrace();
            table.addFault(e + "; the logs are in " + folder);
        } finally {
            loads.close();
            sites.forEach(Site::close);
        }
        if (turns < Method.MIN_ROUNDS) {
            table.addFault("a result needs at least " + Method.MIN_ROUNDS + " rounds");
        }
        System.out.printf(
                "## %s%n%n%s- %d turns beside %s, on %d cores. Other programs took up to %.0f %% of them.%n%n%s%n",
                name,
                text,
                turns,
                new Bystanders().description(),
                Runtime.getRuntime().availableProcessors(),
                100 * foreignShare,
                table.markdown());
        return table.isValid();
    }

    MixedBacklog backlog(int queues, List<String> groups) {
        return new MixedBacklog(
                (int) (MESSAGES_PER_SECOND_OF_ROUND * round.toSeconds() / MixedBacklog.CYCLE),
                queues,
                groups);
    }

    /** @param memoryBytes of each server */
    FilledServers start(
            String side,
            Build build,
            Servers servers,
            MixedBacklog backlog,
            OptionalLong memoryBytes)
            throws Exception {
        Site site =
                new Site(
                        build,
                        sites.size(),
                        settings.data(),
                        folder.resolve(side.replace(' ', '-')));
        sites.add(site);
        site.confineTo(Cgroups.of(settings.data(), memoryBytes));
        var filled = new FilledServers(side, site, servers, backlog, loads, settings.ours());
        text.append(
                "- %s: %s; %s.\n"
                        .formatted(side, filled.running.description(), backlog.description()));
        return filled;
    }

    void end(FilledServers side) {
        sites.remove(side.site);
        side.site.close();
    }

    /** Repeats a round until the compilers rest. */
    void warmUp(Callable<Sample> step) throws Exception {
        int spare = settings.warmUpRounds();
        while (spare > 0 && !Method.isResting(step.call())) {
            spare--;
        }
    }

    void measure(String row, FilledServers side, Callable<Sample> step) throws Exception {
        machine.foreignShare();
        table.add(row + ": " + side.name, step.call());
        foreignShare = Math.max(foreignShare, machine.foreignShare());
    }
}
