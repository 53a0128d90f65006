package io.apogeemq.compare.catchup;

import io.apogeemq.compare.client.Library;
import io.apogeemq.compare.load.LoadProcess;
import io.apogeemq.compare.load.MixedBacklog;
import io.apogeemq.compare.servers.Build;
import io.apogeemq.compare.servers.OurCluster;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/** Real clients drain three secured nodes, whose memory is smaller than the backlog. */
record OnNodes(CatchUp bench) {
    private static final long MEMORY_BYTES = 1L << 30;
    private static final String SDK_GROUP = "group0";
    private static final Duration TO_THE_END = Duration.ofMinutes(10);

    void run() throws Exception {
        run("ours", bench.settings.ours());
        if (bench.settings.rival().isPresent()) {
            run("the other build", bench.settings.rival().get());
        }
    }

    private void run(String name, Build build) throws Exception {
        List<String> groups =
                IntStream.range(0, bench.turns + 2).mapToObj(it -> "group" + it).toList();
        FilledServers side =
                bench.start(
                        name,
                        build,
                        new OurCluster(),
                        bench.backlog(12, groups),
                        OptionalLong.of(MEMORY_BYTES));
        side.connectSenders();
        String before = OurCluster.terms(side.site);
        drainWithSdk(side);
        drainWithApache(side, groups.listIterator(1));
        String after = OurCluster.terms(side.site);
        if (!after.equals(before) || !side.running.isWhole().call()) {
            bench.table.addFault(
                    name + " had an election or dropped a slave: " + before + " became " + after);
        }
        bench.end(side);
    }

    /** It reads only the beginning. So nothing is evicted first, and the end of the backlog keeps the cache full. */
    private void drainWithSdk(FilledServers side) throws Exception {
        OurCluster.rewind(side.site, SDK_GROUP, MixedBacklog.COMMON);
        LoadProcess consumer =
                side.consumer(
                        Library.SDK, MixedBacklog.COMMON, SDK_GROUP, bench.round.multipliedBy(2));
        String row = "the SDK";
        bench.warmUp(() -> side.beside("warm-up", consumer));
        for (int turn = 0; turn < bench.turns; turn++) {
            bench.measure(row, side, () -> side.beside(row, consumer));
        }
        consumer.disconnect();
    }

    /** Each turn reads the whole backlog, so that the queues have time to drift apart. */
    private void drainWithApache(FilledServers side, Iterator<String> groups) throws Exception {
        String row = "Apache's push consumer";
        side.drain("warm-up", Library.APACHE, MixedBacklog.COMMON, groups.next(), TO_THE_END);
        for (int turn = 0; turn < bench.turns; turn++) {
            bench.measure(
                    row,
                    side,
                    () ->
                            side.drain(
                                    row,
                                    Library.APACHE,
                                    MixedBacklog.COMMON,
                                    groups.next(),
                                    TO_THE_END));
            bench.measure("no drain", side, () -> side.withoutDrain(bench.round));
        }
    }
}
