package io.apogeemq.admin.cli.cluster;

import io.apogeemq.admin.cluster.BrokerRow;
import io.apogeemq.admin.output.TextTable;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonOut;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;

/**
 * The output of {@code clusterList}. Columns and keys: administration spec, "Exact outputs" and
 * "brokerStatus keys".
 */
record BrokerTable(List<BrokerRow> rows, boolean showsDays, long nowMillis) implements JsonBody {
    private static final double MILLIS_PER_HOUR = 3_600_000.0;
    private static final double TEN_THOUSAND = 10_000.0;

    /** Names of columns, and of the rows of a broker's status behind {@code apogee.ha}. */
    private static final List<String> REPLICATION =
            List.of("Role", "Epoch", "LagBytes", "LagSeconds", "SlavesInSync");

    BrokerTable {
        rows = List.copyOf(rows);
    }

    void print(PrintStream out) {
        if (showsDays) {
            printDays(out);
        } else {
            printLoad(out);
        }
    }

    private void printLoad(PrintStream out) {
        var table =
                TextTable.of(rows)
                        .column("#Cluster Name", 22, it -> it.broker().cluster())
                        .column("#Broker Name", 22, it -> it.broker().brokerName())
                        .column("#BID", 4, it -> it.broker().brokerId())
                        .column("#Addr", 22, it -> it.broker().address())
                        .column(
                                "#Version",
                                16,
                                it -> it.hasAnswered() ? it.text("brokerVersionDesc") : "-")
                        .column("#InTPS(LOAD)", 16, BrokerTable::inLoad)
                        .column("#OutTPS(LOAD)", 30, BrokerTable::outLoad)
                        .column("#Timer(Progress)", 22, BrokerTable::timer)
                        .column("#PCWait(ms)", 11, it -> it.number("pageCacheLockTimeMills"))
                        .column("#Hour", 12, it -> text("%.2f", hours(it)))
                        .column("#SPACE", 8, it -> text("%.4f", it.decimal("commitLogDiskRatio")))
                        .column("#ACTIVATED", 10, BrokerTable::isActive);
        if (rows.stream().anyMatch(BrokerTable::isReplicated)) {
            for (String name : REPLICATION) {
                table.column(
                        '#' + name, 7, it -> it.status().getOrDefault("apogee.ha" + name, "-"));
            }
        }
        table.print(out);
    }

    private static boolean isReplicated(BrokerRow row) {
        return row.text("apogee.haRole").equals("slave") || row.number("apogee.haEpoch") > 0;
    }

    private void printDays(PrintStream out) {
        TextTable.of(rows)
                .column("#Cluster Name", 16, it -> it.broker().cluster())
                .column("#Broker Name", 32, it -> it.broker().brokerName())
                .column("#InTotalYest", 14, it -> yesterday(it, "Put"))
                .column("#OutTotalYest", 14, it -> yesterday(it, "Get"))
                .column("#InTotalToday", 14, it -> today(it, "Put"))
                .column("#OutTotalToday", 14, it -> today(it, "Get"))
                .print(out);
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject().name("brokers").beginArray();
        for (BrokerRow row : rows) {
            out.beginObject()
                    .member("activated", isActive(row))
                    .member("address", row.broker().address())
                    .member("answered", row.hasAnswered())
                    .member("brokerId", row.broker().brokerId())
                    .member("brokerName", row.broker().brokerName())
                    .member("cluster", row.broker().cluster())
                    .member("diskRatio", row.decimal("commitLogDiskRatio"))
                    .member("hours", hours(row))
                    .member("inTotalToday", today(row, "Put"))
                    .member("inTotalYesterday", yesterday(row, "Put"))
                    .member("inTps", row.inRate())
                    .member("outTotalToday", today(row, "Get"))
                    .member("outTotalYesterday", yesterday(row, "Get"))
                    .member("outTps", row.outRate())
                    .member("pageCacheWaitMillis", row.number("pageCacheLockTimeMills"))
                    .member("pullQueueSize", row.number("pullThreadPoolQueueSize"))
                    .member("sendQueueSize", row.number("sendThreadPoolQueueSize"))
                    .member("version", row.text("brokerVersionDesc"));
            REPLICATION.forEach(
                    name -> out.memberUnlessEmpty("ha" + name, row.text("apogee.ha" + name)));
            out.endObject();
        }
        out.endArray().endObject();
    }

    private static String inLoad(BrokerRow row) {
        return text("%.2f", row.inRate())
                + "("
                + row.number("sendThreadPoolQueueSize")
                + ","
                + row.number("sendThreadPoolQueueHeadWaitTimeMills")
                + "ms)";
    }

    private static String outLoad(BrokerRow row) {
        return text("%.2f", row.outRate())
                + "("
                + row.number("pullThreadPoolQueueSize")
                + ","
                + row.number("pullThreadPoolQueueHeadWaitTimeMills")
                + "ms|"
                + row.number("litePullThreadPoolQueueSize")
                + ","
                + row.number("litePullThreadPoolQueueHeadWaitTimeMills")
                + "ms)";
    }

    private static String timer(BrokerRow row) {
        return row.number("timerReadBehind")
                + "-"
                + row.number("timerOffsetBehind")
                + text("(%.1fw", row.decimal("timerCongestNum") / TEN_THOUSAND)
                + text(", %.1f", row.decimal("timerEnqueueTps"))
                + text(", %.1f)", row.decimal("timerDequeueTps"));
    }

    /** Age of the oldest message; 0 for an empty store. */
    private double hours(BrokerRow row) {
        long earliest = row.number("earliestMessageTimeStamp");
        return earliest <= 0 ? 0 : Math.max(0, nowMillis - earliest) / MILLIS_PER_HOUR;
    }

    private static boolean isActive(BrokerRow row) {
        return Boolean.parseBoolean(row.text("brokerActive"));
    }

    private static long yesterday(BrokerRow row, String direction) {
        return row.number("msg" + direction + "TotalTodayMorning")
                - row.number("msg" + direction + "TotalYesterdayMorning");
    }

    private static long today(BrokerRow row, String direction) {
        return row.number("msg" + direction + "TotalTodayNow")
                - row.number("msg" + direction + "TotalTodayMorning");
    }

    private static String text(String format, double value) {
        return String.format(Locale.ROOT, format, value);
    }
}
