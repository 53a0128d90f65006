package io.apogeemq.admin.cli.group;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.output.TextTable;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.lag.OffsetMove;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import org.apache.commons.cli.Option;

/** What a command did to the offsets of a group in a topic, or would do in a dry run. */
record MoveReport(String topic, boolean isDryRun, List<OffsetMove> moves, OptionalLong retries)
        implements JsonBody {
    private static final String DRY_RUN = "dryRun";
    private static final int APACHE_COLUMN = 40;

    static Option dryRunOption() {
        return OptionTexts.flag(null, DRY_RUN, "only show what would be skipped or repeated");
    }

    /** Asks each broker for the change, or for its preview; the caller reports the failures. */
    static MoveReport collect(
            Invocation call,
            String topic,
            Targets brokers,
            Function<String, List<OffsetMove>> change,
            Function<String, List<OffsetMove>> preview) {
        boolean isDryRun = call.arguments().has(DRY_RUN);
        List<OffsetMove> moves = new ArrayList<>();
        brokers.each(address -> moves.addAll((isDryRun ? preview : change).apply(address)));
        moves.sort(Comparator.comparing(OffsetMove::queue));
        return new MoveReport(topic, isDryRun, List.copyOf(moves), OptionalLong.empty());
    }

    MoveReport withRetries(OptionalLong count) {
        return new MoveReport(topic, isDryRun, moves, count);
    }

    /** Only the columns of RocketMQ's tool. */
    void printOffsets(PrintStream out) {
        offsetColumns().print(out);
    }

    void print(PrintStream out) {
        if (moves.isEmpty()) {
            return;
        }
        offsetColumns()
                .column("#from", 12, it -> LagText.count(it.from()))
                .column("#skipped", 12, it -> LagText.count(it.skipped()))
                .column("#repeated", 12, it -> LagText.count(it.repeated()))
                .print(out);
        out.println();
        out.println("Skipped: " + LagText.count(total(OffsetMove::skipped)));
        out.println("Repeated: " + LagText.count(total(OffsetMove::repeated)));
        if (isDryRun) {
            out.println("Dry run: nothing was changed");
        }
    }

    private TextTable.Of<OffsetMove> offsetColumns() {
        return TextTable.of(moves)
                .column("#brokerName", APACHE_COLUMN, it -> it.queue().brokerName())
                .column("#queueId", APACHE_COLUMN, it -> it.queue().queueId())
                .column("#offset", APACHE_COLUMN, OffsetMove::offset);
    }

    private OptionalLong total(Function<OffsetMove, OptionalLong> count) {
        List<OptionalLong> counts = moves.stream().map(count).toList();
        return counts.isEmpty() || counts.contains(OptionalLong.empty())
                ? OptionalLong.empty()
                : OptionalLong.of(counts.stream().mapToLong(OptionalLong::getAsLong).sum());
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject().member(DRY_RUN, isDryRun).objects("queues", moves);
        total(OffsetMove::repeated).ifPresent(count -> out.member("repeated", count));
        retries.ifPresent(count -> out.member("retries", count));
        total(OffsetMove::skipped).ifPresent(count -> out.member("skipped", count));
        out.member("topic", topic).endObject();
    }
}
