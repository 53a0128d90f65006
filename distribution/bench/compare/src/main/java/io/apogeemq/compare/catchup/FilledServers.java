package io.apogeemq.compare.catchup;

import io.apogeemq.compare.client.Library;
import io.apogeemq.compare.client.Topic;
import io.apogeemq.compare.load.Bystanders;
import io.apogeemq.compare.load.Drain;
import io.apogeemq.compare.load.Load;
import io.apogeemq.compare.load.LoadProcess;
import io.apogeemq.compare.load.MixedBacklog;
import io.apogeemq.compare.load.Target;
import io.apogeemq.compare.method.Figure;
import io.apogeemq.compare.method.Linux;
import io.apogeemq.compare.method.Pace;
import io.apogeemq.compare.method.Sample;
import io.apogeemq.compare.method.Side;
import io.apogeemq.compare.servers.Build;
import io.apogeemq.compare.servers.KafkaCluster;
import io.apogeemq.compare.servers.Loads;
import io.apogeemq.compare.servers.Servers;
import io.apogeemq.compare.servers.Site;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** The servers of one side with their backlog, and the senders that a drain must not disturb. */
final class FilledServers {
    private static final Duration LEAD_IN = Duration.ofSeconds(1);
    private static final Duration SENDERS_WARM_UP = Duration.ofSeconds(5);

    /** A p99 needs about a thousand sends, and Kafka drains a rare topic in less time. */
    private static final long MIN_SENDING_MILLIS = 1000;

    final String name;
    final Site site;
    final Servers.Running running;
    final MixedBacklog backlog;
    final boolean isKafka;

    private final Loads loads;
    private final Build clients;
    private LoadProcess senders; // null until the first round

    /** @param clients all sides but Kafka get the senders of this build */
    FilledServers(
            String name,
            Site site,
            Servers servers,
            MixedBacklog backlog,
            Loads loads,
            Build clients)
            throws Exception {
        this.name = name;
        this.site = site;
        this.backlog = backlog;
        this.loads = loads;
        this.clients = clients;
        isKafka = servers instanceof KafkaCluster;
        running = servers.start(site, backlog.contents());
        LoadProcess filler =
                open(backlog, isKafka ? Library.KAFKA : Library.OURS_SINGLY, Duration.ZERO);
        log("the backlog", filler.round(Pace.REGULAR));
        filler.disconnect();
    }

    void connectSenders() throws Exception {
        senders =
                open(new Bystanders(), isKafka ? Library.KAFKA_EAGER : Library.OURS, Duration.ZERO);
        senders.round(Pace.HURRIED);
        Thread.sleep(SENDERS_WARM_UP.toMillis());
        senders.round(Pace.IDLE);
    }

    void evict() throws Exception {
        new Linux().settle();
        site.evict(running.pids());
    }

    /** Returns a consumer that is ready. The caller disconnects it. */
    LoadProcess consumer(Library library, List<Topic> topics, String group, Duration round)
            throws Exception {
        senders.round(Pace.REGULAR);
        LoadProcess consumer = open(new Drain(backlog, topics, group), library, round);
        consumer.round(Pace.IDLE);
        return consumer;
    }

    /** One round of a new consumer, from an empty page cache. */
    Sample drain(String title, Library library, List<Topic> topics, String group, Duration round)
            throws Exception {
        evict();
        LoadProcess consumer = consumer(library, topics, group, round);
        Sample sample = beside(title, consumer);
        consumer.disconnect();
        return sample;
    }

    Sample withoutDrain(Duration round) throws Exception {
        return beside(
                "no drain",
                pace -> {
                    Thread.sleep(round.toMillis());
                    return new Sample(Map.of(), 0, List.of());
                });
    }

    /** Runs a round, and adds what the senders have seen meanwhile. */
    Sample beside(String title, Side consumer) throws Exception {
        List<String> faults = new ArrayList<>(senders.round(Pace.REGULAR).faults());
        Thread.sleep(LEAD_IN.toMillis());
        faults.addAll(senders.round(Pace.REGULAR).faults());
        long start = System.nanoTime();
        Sample drained = consumer.round(Pace.REGULAR);
        Thread.sleep(Math.max(0, MIN_SENDING_MILLIS - (System.nanoTime() - start) / 1_000_000));
        Map<Figure, Double> figures = new EnumMap<>(Figure.class);
        for (Sample part : List.of(drained, senders.round(Pace.IDLE))) {
            figures.putAll(part.figures());
            faults.addAll(part.faults());
        }
        site.requireAlive();
        Sample sample = new Sample(figures, drained.compilerShare(), faults);
        log(title, sample);
        return sample;
    }

    private LoadProcess open(Load load, Library library, Duration round) throws IOException {
        LoadProcess process = loads.with(clients.with(library));
        process.open(load, new Target(running.endpoints(), library, running.pids(), round));
        return process;
    }

    private void log(String title, Sample sample) {
        System.err.printf(
                "%tT  %s, %s: %s%n", System.currentTimeMillis(), name, title, sample.summary());
    }
}
