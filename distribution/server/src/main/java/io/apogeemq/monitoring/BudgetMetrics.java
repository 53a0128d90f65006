package io.apogeemq.monitoring;

import io.apogeemq.common.budget.Account;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.common.budget.Refusal;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** What peers make this process keep, and which limits they have met. */
record BudgetMetrics(MemoryBudget budget) implements MetricSource {
    /** Only owners with more than this part of a limit are listed, which bounds the series. */
    private static final int LISTED_PART = 100;

    @Override
    public void collect(Consumer<MetricSnapshot> out) {
        List<GaugeDataPointSnapshot> limits = new ArrayList<>();
        List<GaugeDataPointSnapshot> held = new ArrayList<>();
        List<GaugeDataPointSnapshot> owned = new ArrayList<>();
        List<Account> users = budget.users();
        for (Holding holding : Holding.values()) {
            Labels kind = Labels.of("holding", holding.label());
            limits.add(point(budget.limit(holding), kind));
            held.add(point(budget.all().bytes(holding), kind));
            for (Account user : users) {
                if (user.bytes(holding) > budget.limit(holding) / LISTED_PART) {
                    owned.add(point(user.bytes(holding), kind.add("owner", user.owner())));
                }
            }
        }
        out.accept(gauge("limit", "The server's limit for one kind of holding.", limits));
        out.accept(gauge("held", "What all peers hold of that kind.", held));
        out.accept(
                gauge(
                        "owner",
                        "What a user or an address holds, from 1 % of the limit on.",
                        owned));
        List<CounterDataPointSnapshot> refused = new ArrayList<>();
        budget.refusals()
                .forEach(
                        (it, count) ->
                                refused.add(
                                        new CounterDataPointSnapshot(
                                                (double) count, labels(it), null, 0)));
        var name = new MetricMetadata("apogee_memory_refusals", "Times that a limit was met.");
        out.accept(new CounterSnapshot(name, refused));
    }

    private static Labels labels(Refusal refusal) {
        return Labels.of("holding", refusal.holding().label(), "owner", refusal.owner())
                .add("limit", refusal.limit().name().toLowerCase(Locale.ROOT))
                .add("of_all_kinds", String.valueOf(refusal.isOfPool()));
    }

    private static GaugeDataPointSnapshot point(long bytes, Labels labels) {
        return new GaugeDataPointSnapshot((double) bytes, labels, null);
    }

    private static GaugeSnapshot gauge(
            String name, String help, List<GaugeDataPointSnapshot> points) {
        return new GaugeSnapshot(
                new MetricMetadata("apogee_memory_" + name + "_bytes", help), points);
    }
}
