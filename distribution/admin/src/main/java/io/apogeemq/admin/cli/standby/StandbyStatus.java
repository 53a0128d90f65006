package io.apogeemq.admin.cli.standby;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.output.TimeText;
import io.apogeemq.remoting.protocol.replica.SiteStatus;
import io.apogeemq.remoting.protocol.replica.SiteSwitch;
import java.io.PrintStream;
import java.util.Locale;
import java.util.Map;

/** Shows whether masters are standbys, and how far behind a standby is. Threads: confined to the main thread. */
public final class StandbyStatus {
    private StandbyStatus() {}

    public static Command command() {
        return Command.named("standbyStatus", Subject.CLUSTER)
                .readsOnly()
                .purpose("show which site is active, and how far its standby is behind")
                .with(OptionTexts.brokerOrCluster())
                .examples("-c DefaultCluster", "-b 192.0.2.1:10911")
                .runs(StandbyStatus::show);
    }

    private static void show(Invocation call) {
        Targets targets = Targets.of(call, IfMissing.SHOW);
        Map<String, SiteStatus> byAddress = targets.ask(call.admin().sites()::status);
        call.answerMembers(
                json -> json.objectsByName("brokers", byAddress),
                out -> byAddress.forEach((address, status) -> print(out, address, status)));
        targets.requireAll();
    }

    private static void print(PrintStream out, String address, SiteStatus status) {
        out.println("#BrokerAddr\t" + address);
        out.println("#Site\t" + status.site());
        out.println("#Role\t" + (status.isStandby() ? "standby" : "active"));
        status.following().ifPresent(it -> print(out, it));
        for (SiteStatus.Standby standby : status.standbys()) {
            out.println("#Standby\t" + standby.address());
            printLag(out, standby.bytesBehind(), standby.millisBehind());
        }
        if (!status.isStandby() && status.standbys().isEmpty()) {
            out.println("#Standby\tnone is connected");
        }
        out.println("#LastSwitch\t" + text(status.lastSwitch()));
        out.println();
    }

    private static void print(PrintStream out, SiteStatus.Following following) {
        out.println("#Follows\t" + (following.master().isEmpty() ? "-" : following.master()));
        out.println("#State\t" + following.state());
        printLag(out, following.bytesBehind(), following.millisBehind());
        long complete = following.completeMillis();
        out.println("#CompleteBefore\t" + (complete == 0 ? "-" : TimeText.iso(complete)));
        following.problems().forEach(it -> out.println("#Problem\t" + it));
    }

    private static void printLag(PrintStream out, long bytes, long millis) {
        out.println("#LagBytes\t" + bytes);
        out.println("#Lag(s)\t" + String.format(Locale.ROOT, "%.3f", millis / 1000.0));
    }

    static String text(SiteSwitch last) {
        String site = "site '" + last.site() + "'";
        return switch (last.step()) {
            case NONE -> "none";
            case HANDED_OVER ->
                    "handed over to "
                            + site
                            + "; 'mqadmin standbyPromote' there completes the switch";
            case TAKEN_OVER -> site + " took over with all messages";
            case REJOINED -> "rejoining " + site;
            case REPLACED ->
                    "replaced by " + site + "; 'mqadmin standbyRejoin' makes this site its standby";
            case FORCED ->
                    site
                            + " took over by force with "
                            + (last.completeMillis() == 0
                                    ? (last.logEnd() == 0
                                            ? "no messages"
                                            : "only a part of the messages")
                                    : "all that was confirmed before "
                                            + TimeText.iso(last.completeMillis()));
        };
    }
}
