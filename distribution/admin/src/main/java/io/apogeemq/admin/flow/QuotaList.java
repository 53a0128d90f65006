package io.apogeemq.admin.flow;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.Targets;
import io.apogeemq.client.admin.FlowControl;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Shows the quotas of all topics and groups. Threads: confined to the main thread. */
public final class QuotaList {
    private QuotaList() {}

    public static Command command() {
        return new Command(
                Subject.SCALING,
                "quotaList",
                "show the quotas of topics and groups on each broker",
                FlowTargets.options(),
                List.of("-c DefaultCluster"),
                QuotaList::run);
    }

    private static void run(Invocation call) {
        Targets targets = FlowTargets.masters(call);
        List<QuotaRow> rows = new ArrayList<>();
        targets.each(address -> collect(call.admin().flowControl(), address, rows));
        rows.sort(Comparator.comparing(QuotaRow::kind).reversed().thenComparing(QuotaRow::name));
        call.answer(
                json -> targets.writeDone(json.beginObject()).objects("quotas", rows).endObject(),
                out -> QuotaRow.print(out, rows));
        targets.requireAll();
    }

    private static void collect(FlowControl flow, String address, List<QuotaRow> rows) {
        flow.topicQuotas(address)
                .forEach((topic, quota) -> rows.add(QuotaRow.ofTopic(topic, address, quota)));
        flow.groupQuotas(address)
                .forEach((group, quota) -> rows.add(QuotaRow.ofGroup(group, address, quota)));
    }
}
