package io.apogeemq.admin.cli.migrate;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.operations.migrate.ControllerChange;
import io.apogeemq.admin.operations.migrate.Member;
import io.apogeemq.admin.operations.migrate.Migration;
import io.apogeemq.admin.operations.migrate.Progress;
import io.apogeemq.admin.operations.migrate.SettingsCheck;
import io.apogeemq.admin.operations.user.AccessGap;
import io.apogeemq.broker.config.BrokerConfigKeys.BrokerRole;
import java.time.Duration;
import java.util.List;

/** The command line of a {@link Migration}. Threads: confined to the main thread. */
public final class Migrate {
    private static final int DEFAULT_TIMEOUT_SECONDS = 300;

    private Migrate() {}

    public static Command command() {
        return Command.named("migrate", Subject.CLUSTER)
                .changesWhatItNames()
                .destructive()
                .purpose(
                        "replace a running master by its slave: from Apache's broker to ours, or back")
                .required("f", "from", "the master, host:port; with -bn an old controller")
                .required("t", "to", "its slave, host:port; with -bn a new controller")
                .value(
                        "bn",
                        "brokerName",
                        "elect the first master of this replica set at new controllers")
                .value("role", "SYNC_MASTER or ASYNC_MASTER; default: that of the old master")
                .value(
                        "timeout",
                        "seconds to wait for each check, and for you; default: "
                                + DEFAULT_TIMEOUT_SECONDS)
                .value("accept", "settings that may differ between the brokers, key,key")
                .flag(
                        null,
                        "discardPops",
                        "give up what was popped from Apache's broker and not acknowledged")
                .atMostOneOf(
                        OptionTexts.flag(null, "dryRun", "only compare the brokers"),
                        OptionTexts.flag(
                                null, "abort", "make the old master accept messages again"),
                        OptionTexts.value(
                                "logEnd",
                                "go on after the old master was stopped; an earlier run has printed the value"))
                .examples(
                        "-f 192.0.2.1:10911 -t 192.0.2.2:10911 --dryRun",
                        "-f 192.0.2.1:10911 -t 192.0.2.2:10911",
                        "-f 192.0.2.7:9878 -t 192.0.2.8:9878 -bn broker-a")
                .runs(Migrate::run);
    }

    private static void run(Invocation call) {
        Arguments arguments = call.arguments();
        Member from = new Member(call.admin().cluster(), arguments.require("from"));
        Member to = new Member(call.admin().cluster(), arguments.require("to"));
        if (from.equals(to)) {
            throw new UsageProblem("--from and --to name the same server");
        }
        int seconds = arguments.intOr("timeout", DEFAULT_TIMEOUT_SECONDS, 0, Integer.MAX_VALUE);
        var progress = new Progress(call, Duration.ofSeconds(seconds));
        if (arguments.has("brokerName")) {
            changeControllers(call, progress);
            return;
        }
        Migration migration =
                new Migration(
                        from,
                        to,
                        arguments.text("role").map(Migrate::role),
                        new SettingsCheck(arguments.names("accept")),
                        arguments.has("discardPops"),
                        progress);
        if (!arguments.has("abort") && !arguments.has("logEnd")) {
            AccessGap.between(call.admin(), from.address(), to.address()).ifPresent(progress::warn);
        }
        if (arguments.has("dryRun")) {
            migration.dryRun();
            answer(call, "ready", from, to + " can take over. Nothing was changed.");
        } else if (arguments.has("abort")) {
            migration.abort();
            answer(call, "aborted", from, from + " is the master and accepts messages.");
        } else {
            migration.run(
                    arguments
                            .text("logEnd")
                            .map(text -> arguments.longOr("logEnd", 0, 0, Long.MAX_VALUE)));
            answer(
                    call,
                    "done",
                    to,
                    to
                            + " is the master. Start "
                            + from
                            + " again only with brokerRole=SLAVE and a brokerId above 0.");
        }
    }

    private static void changeControllers(Invocation call, Progress progress) {
        Arguments arguments = call.arguments();
        for (String option : List.of("role", "accept", "discardPops", "abort", "logEnd")) {
            if (arguments.has(option)) {
                throw new UsageProblem("--" + option + " can't be combined with --brokerName");
            }
        }
        var change =
                new ControllerChange(
                        call.admin().controllers(),
                        arguments.require("from"),
                        arguments.require("to"),
                        arguments.require("brokerName"),
                        progress);
        boolean isDryRun = arguments.has("dryRun");
        Member master =
                new Member(call.admin().cluster(), isDryRun ? change.check() : change.run());
        if (isDryRun) {
            answer(call, "ready", master, master + " can take over. Nothing was changed.");
        } else {
            answer(call, "done", master, master + " is the master.");
        }
    }

    private static BrokerRole role(String text) {
        if (!text.equals("SYNC_MASTER") && !text.equals("ASYNC_MASTER")) {
            throw new UsageProblem("--role '" + text + "' must be SYNC_MASTER or ASYNC_MASTER");
        }
        return BrokerRole.valueOf(text);
    }

    private static void answer(Invocation call, String state, Member master, String text) {
        call.answerMembers(
                json -> json.member("master", master.address()).member("state", state),
                out -> out.println(text));
    }
}
