package io.apogeemq.admin.cli.flow;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.client.admin.FlowControl;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Shows the quotas of all topics and groups. Threads: confined to the main thread. */
public final class QuotaList {
    private QuotaList() {}

    public static Command command() {
        return Command.named("quotaList", Subject.SCALING)
                .readsOnly()
                .purpose("show the quotas of topics and groups on each broker")
                .with(FlowTargets.options())
                .examples("-c DefaultCluster")
                .runs(QuotaList::run);
    }

    private static void run(Invocation call) {
        Targets targets = FlowTargets.masters(call, IfMissing.SHOW);
        List<QuotaRow> rows = new ArrayList<>();
        targets.each(address -> collect(call.admin().flowControl(), address, rows));
        rows.sort(Comparator.comparing(QuotaRow::kind).reversed().thenComparing(QuotaRow::name));
        targets.finish(
                call, json -> json.objects("quotas", rows), out -> QuotaRow.print(out, rows));
    }

    private static void collect(FlowControl flow, String address, List<QuotaRow> rows) {
        flow.topicQuotas(address)
                .forEach((topic, quota) -> rows.add(QuotaRow.ofTopic(topic, address, quota)));
        flow.groupQuotas(address)
                .forEach((group, quota) -> rows.add(QuotaRow.ofGroup(group, address, quota)));
    }
}
