package io.apogeemq.compare.servers;

import io.apogeemq.admin.cli.bench.ProcessCpu;
import io.apogeemq.compare.method.Figure;
import io.apogeemq.compare.method.Pace;
import io.apogeemq.compare.method.Sample;
import io.apogeemq.compare.method.Side;
import java.util.List;
import java.util.Map;

/** Each round starts a broker with an empty store. Here the time of the compilers counts too. */
public final class Starts implements Side {
    private final Site site;
    private final ReplicaSet servers;

    public Starts(Site site, Product product) throws Exception {
        this.site = site;
        this.servers = new ReplicaSet(product, 1, "");
        servers.startNameServers(site, "");
    }

    @Override
    public Sample round(Pace pace) throws Exception {
        long startNanos = System.nanoTime();
        // Apache's manual advises touching the heap only if the time of the start does not matter.
        long pid = servers.startBroker(site, 0, "-XX:-AlwaysPreTouch");
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        ProcessCpu broker = ProcessCpu.of(pid);
        double cpu = broker.read().tickSeconds();
        double mebibytes = broker.residentBytes().orElseThrow() / (double) (1 << 20);
        site.discard("broker0");
        return new Sample(
                Map.of(
                        Figure.START_CPU,
                        cpu,
                        Figure.START_TIME,
                        seconds,
                        Figure.START_MEMORY,
                        mebibytes),
                0,
                List.of());
    }
}
