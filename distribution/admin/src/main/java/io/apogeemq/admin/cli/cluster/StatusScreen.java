package io.apogeemq.admin.cli.cluster;

import io.apogeemq.admin.cli.group.GroupTable;
import io.apogeemq.admin.cluster.BrokerRow;
import io.apogeemq.admin.cluster.NodeLayout;
import io.apogeemq.admin.cluster.ZoneSafety;
import io.apogeemq.admin.cluster.contents.GroupSummaries;
import io.apogeemq.admin.diagnosis.doctor.ClusterHealth;
import io.apogeemq.admin.diagnosis.doctor.ClusterHealth.Attendance;
import io.apogeemq.admin.diagnosis.doctor.ServerHealth;
import io.apogeemq.admin.diagnosis.finding.Diagnosis;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.admin.output.TextTable;
import io.apogeemq.node.Zones;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.lag.GroupSummary;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * What {@code status} prints. The text shortens names to fit in 100 columns; the JSON does not.
 *
 * @param ownInTps of the topics that a limited user sees
 */
record StatusScreen(ClusterHealth health, GroupTable table, double ownInTps) implements JsonBody {
    private static final int WIDTH = 100;
    private static final int NAME_WIDTH = 32;
    private static final int RELEASE_WIDTH = 14;
    private static final int ZONE_WIDTH = 13;
    private static final int SETS_WIDTH = 32;
    private static final int TOP_GROUPS = 5;
    private static final int TOP_FINDINGS = 3;
    private static final String NONE = "-";

    void print(PrintStream out) {
        printServers(out);
        printLoad(out);
        out.println();
        printFindings(out);
    }

    private void printServers(PrintStream out) {
        String domain = longDomain();
        Function<ServerHealth, String> name =
                it -> TextTable.shortened(it.name().replace(domain, ""), NAME_WIDTH);
        Zones zones = health.zoneSafety().zones();
        var servers =
                TextTable.of(health.servers())
                        .column(health.isOfNodes() ? "#Node" : "#Broker", 0, name);
        if (!zones.isEmpty()) {
            servers =
                    servers.column(
                            "#Zone",
                            0,
                            it ->
                                    TextTable.shortened(
                                            zones.of(it.name()).orElse(NONE), ZONE_WIDTH));
        }
        int setsWidth = zones.isEmpty() ? SETS_WIDTH : SETS_WIDTH - ZONE_WIDTH - 2;
        servers.column(
                        "#Release",
                        0,
                        it ->
                                it.release().isEmpty()
                                        ? NONE
                                        : TextTable.shortened(it.release(), RELEASE_WIDTH))
                .column("#State", 0, it -> it.state().id())
                .column("#Disk", 0, it -> percent(it.diskRatio()))
                .column("#Leads", 0, it -> TextTable.shortened(leads(it), setsWidth))
                .print(out);
        if (!domain.isEmpty()) {
            line(out, "Domain", domain.substring(1));
        }
        out.println();
        line(out, "NameServers", text(health.nameServers()));
        if (health.controllers().known() > 0) {
            line(out, "Controllers", text(health.controllers()));
        }
        if (!zones.isEmpty()) {
            line(out, "Zones", text(health.zoneSafety().verdict()));
        }
        if (!health.withoutMaster().isEmpty()) {
            line(out, "No master", String.join(", ", health.withoutMaster()));
        }
    }

    /** What all hosts end with, from a dot on; empty if their names fit as they are. */
    private String longDomain() {
        List<String> names = health.servers().stream().map(ServerHealth::name).toList();
        if (names.stream().allMatch(it -> it.length() <= NAME_WIDTH)) {
            return "";
        }
        String first = NodeLayout.hostOf(names.get(0));
        for (int dot = first.indexOf('.'); dot >= 0; dot = first.indexOf('.', dot + 1)) {
            String domain = first.substring(dot);
            if (names.stream().allMatch(it -> NodeLayout.hostOf(it).endsWith(domain))) {
                return domain;
            }
        }
        return "";
    }

    private String leads(ServerHealth server) {
        if (!server.leads().isEmpty()) {
            return String.join(",", server.leads());
        }
        if (health.isOfNodes()) {
            return NONE;
        }
        return server.copies().isEmpty()
                ? "- (member of " + server.down().get(0) + ")"
                : "- (slave of " + server.copies().get(0) + ")";
    }

    private void printLoad(PrintStream out) {
        if (!health.isLimited() && health.answering().stream().noneMatch(BrokerRow::hasAnswered)) {
            line(out, "Messages/s", "unknown");
        } else {
            line(
                    out,
                    "Messages/s",
                    String.format(
                            Locale.ROOT,
                            hasAllRates()
                                    ? "%.1f in, %.1f out, over the last minute"
                                    : "%.1f+ in, %.1f+ out, over the last minute",
                            inTps(),
                            outTps()));
        }
        String groups =
                table.groups().size()
                        + "; total lag: "
                        + table.figure(sum(GroupSummaries::lag))
                        + "; open dead letters: "
                        + table.figure(sum(it -> it.deadLetters().open()));
        line(out, "Groups", table.groups().isEmpty() && !isComplete() ? "unknown" : groups);
        if (health.isLimited()) {
            line(out, "Scope", "only the topics and groups on which this user has a right");
        }
        if (!isComplete()) {
            line(
                    out,
                    "Incomplete",
                    "not every replica set has told its figures; a + marks the sums that may be higher");
        }
        GroupTable behind = table.mostBehind(TOP_GROUPS);
        if (!behind.groups().isEmpty()) {
            out.println();
            behind.print(out, NAME_WIDTH);
        }
    }

    private void printFindings(PrintStream out) {
        Diagnosis diagnosis = health.diagnosis();
        List<String> counts = new ArrayList<>();
        addCount(counts, count(Severity.CRITICAL), "critical", "critical");
        addCount(counts, count(Severity.WARNING), "warning", "warnings");
        addCount(counts, count(Severity.NOTE), "note", "notes");

        addCount(counts, diagnosis.unchecked().size(), "check not made", "checks not made");
        line(
                out,
                "Findings",
                counts.isEmpty() ? "none" : String.join(", ", counts) + "; see 'mqadmin doctor'");
        diagnosis.folded().stream()
                .filter(it -> it.severity() != Severity.NOTE)
                .limit(TOP_FINDINGS)
                .forEach(
                        it ->
                                line(
                                        out,
                                        "  " + it.severity().id(),
                                        it.kind().title(Locale.ENGLISH)));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("ofNodes", health.isOfNodes())
                .objects("servers", health.servers())
                .member("nameServers", health.nameServers())
                .member("controllers", health.controllers())
                .strings("withoutMaster", health.withoutMaster())
                .member("complete", isComplete())
                .member("inTps", inTps())
                .member("outTps", outTps())
                .member("groups", table.groups().size())
                .member("lag", sum(GroupSummaries::lag))
                .member("openDeadLetters", sum(it -> it.deadLetters().open()));
        if (health.isLimited()) {
            out.member("limited", true);
        }
        if (!health.zoneSafety().zones().isEmpty()) {
            out.member("zones", health.zoneSafety());
        }
        table.mostBehind(TOP_GROUPS).write(out, "groupsBehind");
        Diagnosis diagnosis = health.diagnosis();
        out.member("verdict", diagnosis.verdict().id()).name("findings").beginObject();
        for (Severity severity : Severity.values()) {
            out.member(severity.id(), count(severity));
        }
        out.member("unchecked", diagnosis.unchecked().size());
        out.endObject().endObject();
    }

    private boolean isComplete() {
        return table.problems().isEmpty() && hasAllRates();
    }

    private boolean hasAllRates() {
        return health.withoutMaster().isEmpty()
                && (health.isLimited()
                        || health.answering().stream().allMatch(BrokerRow::hasAnswered));
    }

    /** The copies on slaves do not count. */
    private double inTps() {
        if (health.isLimited()) {
            return ownInTps;
        }
        return health.answering().stream()
                .filter(it -> it.broker().isMaster())
                .mapToDouble(BrokerRow::inRateOfMinute)
                .sum();
    }

    private double outTps() {
        if (health.isLimited()) {
            return table.groups().stream().mapToDouble(GroupSummary::consumeTps).sum();
        }
        return health.answering().stream().mapToDouble(BrokerRow::outRateOfMinute).sum();
    }

    private long sum(ToLongFunction<GroupSummary> figure) {
        return table.groups().stream().mapToLong(figure).sum();
    }

    private long count(Severity severity) {
        return health.diagnosis().folded().stream().filter(it -> it.severity() == severity).count();
    }

    private static void addCount(List<String> counts, long count, String one, String many) {
        if (count > 0) {
            counts.add(count + " " + (count == 1 ? one : many));
        }
    }

    private static String text(Attendance servers) {
        return servers.up() + " of " + servers.known() + " up";
    }

    private static String text(ZoneSafety.Verdict zones) {
        return switch (zones) {
            case NO_ZONES, INCOMPLETE ->
                    "not known whether one may fail, since some nodes have no nodeZone";
            case ONE_ZONE -> "all nodes are in one zone, which must not fail";
            case TWO_ZONES -> "NOT safe, since it takes three zones to survive the loss of any";
            case UNSAFE ->
                    "NOT safe, since one has the majority of a replica set or of the controllers";
            case UNKNOWN -> "not known whether one may fail, since some nodes don't answer";
            case SAFE -> "with this layout, any one zone may fail";
        };
    }

    private static String percent(OptionalDouble ratio) {
        return ratio.isEmpty() ? NONE : Math.round(100 * ratio.getAsDouble()) + "%";
    }

    private static void line(PrintStream out, String label, String text) {
        out.println(TextTable.shortened("%-13s%s".formatted(label + ':', text), WIDTH));
    }
}
