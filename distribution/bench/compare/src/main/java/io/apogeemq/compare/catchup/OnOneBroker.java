package io.apogeemq.compare.catchup;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.compare.client.Library;
import io.apogeemq.compare.client.Topic;
import io.apogeemq.compare.floor.PlainRead;
import io.apogeemq.compare.load.MixedBacklog;
import io.apogeemq.compare.method.Figure;
import io.apogeemq.compare.method.Sample;
import io.apogeemq.compare.servers.Build;
import io.apogeemq.compare.servers.KafkaCluster;
import io.apogeemq.compare.servers.Product;
import io.apogeemq.compare.servers.ReplicaSet;
import io.apogeemq.compare.servers.Servers;
import io.apogeemq.compare.servers.Site;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** A light consumer drains single brokers, which take turns with each other and with a plain read. */
record OnOneBroker(CatchUp bench) {
    private static final String GROUP = "group";

    /** @param thinness how many messages the log has for each one that is drained */
    private record Row(String title, List<Topic> topics, int thinness) {}

    private static final Row ALL = new Row("10 of 10", MixedBacklog.COMMON, 1);
    private static final List<Row> ROWS =
            List.of(
                    new Row(
                            "1 of 10",
                            List.of(MixedBacklog.COMMON.get(0)),
                            MixedBacklog.COMMON.size()),
                    new Row("1 of 300", List.of(MixedBacklog.RARE), MixedBacklog.CYCLE),
                    ALL);

    void run() throws Exception {
        CatchUp.Choices settings = bench.settings;
        Servers broker = new ReplicaSet(Product.APOGEEMQ, 1, "");
        FilledServers ours = start("ours", settings.ours(), broker);
        long logBytes = logBytes(ours);
        List<FilledServers> sides = new ArrayList<>(List.of(ours));
        if (settings.rival().isPresent()) {
            sides.add(start("the other build", settings.rival().get(), broker));
        }
        if (settings.hasUsualRival()) {
            sides.add(start("Apache", settings.ours(), new ReplicaSet(Product.APACHE, 1, "")));
            sides.add(start("Kafka", settings.ours(), new KafkaCluster(1, "")));
        }
        for (FilledServers side : sides) {
            side.connectSenders();
            bench.warmUp(() -> drain(side, ALL));
        }
        for (int turn = 0; turn < bench.turns; turn++) {
            for (FilledServers side : sides) {
                for (Row row : ROWS) {
                    bench.measure(row.title, side, () -> drain(side, row));
                }
                bench.measure("no drain", side, () -> side.withoutDrain(bench.round.dividedBy(2)));
            }
            readPlainly(ours, logBytes);
            Collections.reverse(sides);
        }
    }

    private FilledServers start(String name, Build build, Servers servers) throws Exception {
        return bench.start(
                name, build, servers, bench.backlog(4, List.of(GROUP)), OptionalLong.empty());
    }

    private Sample drain(FilledServers side, Row row) throws Exception {
        return side.drain(
                row.title,
                side.isKafka ? Library.KAFKA : Library.FRAMES,
                row.topics,
                GROUP,
                bench.round);
    }

    private static long logBytes(FilledServers side) {
        try (AdminClient admin = AdminClient.connect(side.running.endpoints().servers())) {
            String broker = admin.cluster().masters().get(0).address();
            return Long.parseLong(admin.cluster().brokerStatus(broker).get("commitLogMaxOffset"));
        }
    }

    /** A row's floor is the faster of two ways: reading all of our log, or one page for each message. */
    private void readPlainly(FilledServers ours, long logBytes) throws Exception {
        ours.evict();
        Site site = ours.site;
        String file = "broker0/store/commitlog/" + "0".repeat(20);
        List<String> command =
                site.java(
                        "read",
                        site.build().with(Library.FRAMES),
                        "-Xmx32m",
                        PlainRead.class.getName(),
                        file,
                        Long.toString(logBytes));
        String[] rates = site.run("read", command).split(" ", 2);
        site.evict("read"); // or the broker would find these pages
        double inSequence = Double.parseDouble(rates[0]) * ours.backlog.messages() / logBytes;
        for (Row row : ROWS) {
            double rate = Math.max(inSequence / row.thinness, Double.parseDouble(rates[1]));
            bench.table.add(
                    row.title + ": plain read",
                    new Sample(Map.of(Figure.RATE, rate), 0, List.of()));
        }
    }
}
