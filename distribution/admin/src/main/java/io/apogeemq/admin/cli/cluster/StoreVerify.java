package io.apogeemq.admin.cli.cluster;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.ReadRate;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.output.TimeText;
import io.apogeemq.remoting.protocol.admin.VerifyFinding;
import io.apogeemq.remoting.protocol.admin.VerifyStoreStatus;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Makes running brokers verify their stores, waits, and prints the findings. Threads: confined to
 * the main thread.
 */
public final class StoreVerify {
    private static final Duration BEGINS_WITHIN = Duration.ofSeconds(30);
    private static final String DROPPED =
            "the broker has dropped it, as at a restart or a change of its role: run it again";

    private StoreVerify() {}

    public static Command command() {
        return Command.named("storeVerify", Subject.CLUSTER)
                .purpose("verify the stores of running brokers: all records and derived files")
                .with(OptionTexts.brokerOrCluster())
                .with(ReadRate.option())
                .flag("s", "status", "only show the latest verification")
                .flag("x", "stop", "stop the running verification")
                .examples(
                        "-b 192.0.2.1:10911",
                        "-c DefaultCluster --rate 8m",
                        "-c DefaultCluster --status")
                .runs(StoreVerify::run);
    }

    private static void run(Invocation call) {
        Targets targets = Targets.of(call, IfMissing.SHOW);
        Map<String, VerifyStoreStatus> results = targets.ask(address -> result(call, address));
        call.answerMembers(
                json -> json.objectsByName("brokers", results),
                out -> results.forEach((address, status) -> print(out, address, status)));
        targets.requireAll();
        if (!call.arguments().has("stop")) {
            requireSound(results);
        }
    }

    private static VerifyStoreStatus result(Invocation call, String address) {
        if (call.arguments().has("stop")) {
            return call.admin().cluster().stopStoreVerify(address);
        }
        if (call.arguments().has("status")) {
            return call.admin().cluster().storeVerifyStatus(address);
        }
        long run =
                call.admin()
                        .cluster()
                        .startStoreVerify(address, ReadRate.bytesPerSecond(call.arguments()))
                        .run();
        long startedMillis = System.currentTimeMillis();
        var latest = new AtomicLong(System.nanoTime() + BEGINS_WITHIN.toNanos());
        VerifyStoreStatus last =
                call.await(
                        () -> call.admin().cluster().storeVerifyStatus(address),
                        status -> {
                            if (status.run() < run) { // a store that is opened again counts from 0
                                return System.nanoTime() - latest.get() >= 0;
                            }
                            latest.set(System.nanoTime());
                            return !status.running();
                        },
                        status -> progress(address, status));
        return last.run() >= run
                ? last
                : new VerifyStoreStatus(
                        run, false, false, startedMillis, 0, 0, 0, 0, 0, 0, DROPPED, List.of());
    }

    private static String progress(String address, VerifyStoreStatus now) {
        return String.format(
                Locale.ROOT,
                "%s: %d of %d MB of the log, %d records, %d damages",
                address,
                now.logBytes() >> 20,
                now.logBytesTotal() >> 20,
                now.records(),
                now.damages());
    }

    private static void print(PrintStream out, String address, VerifyStoreStatus status) {
        if (status.run() == 0) {
            out.println(address + ": not verified since the broker started");
            return;
        }
        out.printf(
                Locale.ROOT,
                "%s: %s, started %s, %d records in %d of %d bytes of log%n",
                address,
                status.running()
                        ? "running"
                        : status.complete() ? "complete" : "stopped early: " + status.problem(),
                TimeText.seconds(status.beganMillis()),
                status.records(),
                status.logBytes(),
                status.logBytesTotal());
        Set<String> explained = new HashSet<>();
        for (VerifyFinding finding : status.findings()) {
            out.println((finding.damage() ? "DAMAGE  " : "note    ") + finding.kind());
            out.println("        in     " + finding.place());
            out.println(
                    "        found  "
                            + finding.detail()
                            + (finding.count() > 1 ? " (" + finding.count() + ")" : ""));
            if (explained.add(finding.kind())) {
                out.println("        means  " + finding.meaning());
                out.println("        do     " + finding.advice());
            }
        }
        out.println(
                status.damages() == 0
                        ? "no damage found"
                        : "the store is damaged: " + status.damages() + " findings");
    }

    private static void requireSound(Map<String, VerifyStoreStatus> results) {
        List<String> damaged = new ArrayList<>();
        List<String> early = new ArrayList<>();
        results.forEach(
                (address, status) -> {
                    if (status.damages() > 0) {
                        damaged.add(address);
                    } else if (status.run() > 0 && !status.running() && !status.complete()) {
                        early.add(address);
                    }
                });
        if (!damaged.isEmpty()) {
            throw new CommandFailed("damaged: the store of " + String.join(", ", damaged));
        }
        if (!early.isEmpty()) {
            throw new CommandFailed("verification incomplete: " + String.join(", ", early));
        }
    }
}
