package io.apogeemq.monitoring;

import io.apogeemq.common.budget.Account;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.common.budget.Refusal;
import io.apogeemq.namesrv.metrics.Families;
import io.apogeemq.namesrv.metrics.Families.Sample;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/** What peers make this process keep, and which limits they have met. */
record BudgetMetrics(MemoryBudget budget) implements MetricSource {
    /** Only owners with more than this part of a limit are listed, which bounds the series. */
    private static final int LISTED_PART = 100;

    @Override
    public void collect(Consumer<MetricSnapshot> out) {
        List<Sample> limits = new ArrayList<>();
        List<Sample> held = new ArrayList<>();
        List<Sample> owned = new ArrayList<>();
        List<Account> users = budget.users();
        for (Holding holding : Holding.values()) {
            Map<String, String> kind = Map.of("holding", holding.label());
            limits.add(new Sample(kind, budget.limit(holding)));
            held.add(new Sample(kind, budget.all().bytes(holding)));
            for (Account user : users) {
                if (user.bytes(holding) > budget.limit(holding) / LISTED_PART) {
                    var labels = Map.of("holding", holding.label(), "owner", user.owner());
                    owned.add(new Sample(labels, user.bytes(holding)));
                }
            }
        }
        Families families = new Families(out);
        families.gauge(
                "apogee_memory_limit_bytes", "The server's limit for one kind of holding.", limits);
        families.gauge("apogee_memory_held_bytes", "What all peers hold of that kind.", held);
        families.gauge(
                "apogee_memory_owner_bytes",
                "What a user or an address holds, from 1 % of the limit on.",
                owned);
        List<Sample> refused = new ArrayList<>();
        budget.refusals().forEach((it, count) -> refused.add(new Sample(labels(it), count)));
        families.counter("apogee_memory_refusals", "Times that a limit was met.", refused);
    }

    private static Map<String, String> labels(Refusal refusal) {
        return Map.of(
                "holding", refusal.holding().label(),
                "owner", refusal.owner(),
                "limit", refusal.limit().name().toLowerCase(Locale.ROOT),
                "of_all_kinds", String.valueOf(refusal.isOfPool()));
    }
}
