package io.apogeemq.simulation;

import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.flush.FlushConfig.FlushMode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** One broker name at one or two sites, with an archive and backups. Those two are real folders. */
final class Deployment implements AutoCloseable {
    /** So short that log files expire within a seed. */
    static final Duration SHORT_LOG = Duration.ofSeconds(12);

    static final Duration LONG_LOG = Duration.ofHours(72);

    /** @param logRetention the setting {@code fileReservedTime} */
    record Plan(
            Layout.Kind kind,
            int brokers,
            FlushMode flush,
            boolean hasStandby,
            Duration logRetention) {
        static Plan draw(Timeline time) {
            Layout.Kind kind =
                    time.anyOf(
                            List.of(
                                    Layout.Kind.ELECTED,
                                    Layout.Kind.SYNC_MASTER,
                                    Layout.Kind.ASYNC_MASTER));
            int brokers =
                    switch (kind) {
                        case SYNC_MASTER -> 2;
                        case ASYNC_MASTER -> time.random().nextInt(1, 3);
                        case ELECTED, ELECTED_UNCLEANLY -> time.random().nextInt(2, 4);
                    };
            return new Plan(
                    kind,
                    brokers,
                    Layout.drawFlush(time),
                    !time.oneIn(3),
                    time.oneIn(2) ? SHORT_LOG : LONG_LOG);
        }

        Duration retention(Topic topic) {
            return switch (topic) {
                case PLAIN -> logRetention;
                case BRIEF -> Duration.ofSeconds(16);
                case KEPT -> Duration.ofDays(400);
            };
        }
    }

    /** {@code KEPT} is always archived, and {@code BRIEF} if the log is short. */
    enum Topic {
        PLAIN,
        BRIEF,
        KEPT
    }

    final Timeline time;
    final Network network;
    final Plan plan;
    final Path folder;
    final List<Site> sites = new ArrayList<>();
    private final EventLoops unusedLoops = new EventLoops("unused", 1, EventLoops.Transport.AUTO);
    private final List<Terminal> terminals = new ArrayList<>();
    private Site active;

    Deployment(Timeline time, Plan plan) throws IOException {
        this.time = time;
        this.plan = plan;
        this.network = new Network(time);
        this.folder = Files.createTempDirectory("simulation");
        Files.createDirectory(folder.resolve("archive"));
    }

    void start() {
        List<String> settings =
                new ArrayList<>(
                        List.of(
                                "autoCreateTopicEnable=false",
                                "fileReservedTime=" + plan.logRetention().toSeconds() + "s",
                                "deleteWhen="
                                        + IntStream.range(0, 24)
                                                .mapToObj(Integer::toString)
                                                .collect(Collectors.joining(";")),
                                "archiveLocation=" + archive(),
                                "archiveMaxDelay=2000",
                                "archiveDeleteDelay=15000"));
        active = addSite(plan.kind(), plan.brokers(), settings);
        if (plan.hasStandby()) {
            settings.add("standbyOf=" + active.nameServer());
            addSite(Layout.Kind.ASYNC_MASTER, 1, settings);
        }
    }

    private Site addSite(Layout.Kind kind, int brokers, List<String> settings) {
        var layout = new Layout(kind, brokers, 1, plan.flush(), false, false);
        var site = new Site(time, network, layout, sites.size() + 1, settings);
        sites.add(site);
        return site;
    }

    /** The site that the clients use. */
    Site active() {
        return active;
    }

    Optional<Site> standby() {
        return sites.stream().filter(it -> it != active).findFirst();
    }

    void moveClientsTo(Site site) {
        active = site;
    }

    BrokerHost master() {
        return active.master();
    }

    List<BrokerHost> brokers() {
        return sites.stream().flatMap(it -> it.brokers.stream()).toList();
    }

    /** Where the objects are, also during an outage. */
    Path archive() {
        Path away = folder.resolve("unmounted");
        return Files.exists(away) ? away : folder.resolve("archive");
    }

    void mountArchive(boolean isMounted) {
        try {
            Files.move(archive(), folder.resolve(isMounted ? "archive" : "unmounted"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    RoutedClient client() {
        return new RoutedClient(time, network, new SimulatedProcess(time, network, "127.0.4.1"));
    }

    Terminal terminal(Site site) {
        var terminal = new Terminal(time, network, "127.0.4.3", site.nameServer(), unusedLoops);
        terminals.add(terminal);
        return terminal;
    }

    /** Runs a command of mqadmin on the master of a site, and returns whether it has succeeded. */
    boolean run(Site site, String command) {
        return terminal(site)
                .start(command + " -b " + site.master().address(), 0)
                .endWithin(10 * Timeline.SECOND)
                .hasSucceeded();
    }

    @Override
    public void close() throws IOException {
        terminals.forEach(Terminal::close);
        unusedLoops.close();
        StoreFiles.onDisk().deleteTree(folder);
    }
}
