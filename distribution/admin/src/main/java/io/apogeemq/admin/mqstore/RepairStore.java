package io.apogeemq.admin.mqstore;

import io.apogeemq.admin.operations.backup.BackupFolder;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.store.commitlog.LogFile;
import io.apogeemq.store.repair.FileCopy;
import io.apogeemq.store.repair.LogCopies;
import io.apogeemq.store.repair.LogCopy;
import io.apogeemq.store.repair.Repairer;
import io.apogeemq.store.verify.Findings;
import io.apogeemq.store.verify.Severity;
import io.apogeemq.store.verify.StoreRepair;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Verifies the store, repairs derived files, and verifies again. Threads: the main thread. */
final class RepairStore {
    private static final int MAX_PRINTED = 20;

    private RepairStore() {}

    static StoreCommand command() {
        return StoreCommand.named("repair")
                .purpose(
                        "quarantine damaged derived files and rebuild them; the log is never truncated")
                .flag("d", "dry-run", "only print what would be done")
                .value(
                        "from",
                        "repair the log from this folder of backups, or this store of another member")
                .examples(
                        "repair /var/lib/apogeemq/store --dry-run",
                        "repair /var/lib/apogeemq/store",
                        "repair /var/lib/apogeemq/store --from /backup/broker-a")
                .changesStore(RepairStore::run);
    }

    private static int run(StoreCall call) throws IOException {
        PrintStream out = call.out();
        if (call.arguments().has("from")) {
            repairLog(call);
        }
        Findings findings = verify(call);
        if (findings.damages() == 0) {
            out.println("nothing to repair");
            return MqStore.SOUND;
        }
        if (findings.count(Severity.LOST) > 0) {
            out.println(
                    "damaged bytes of the log are left unchanged: a broker skips them and serves"
                            + " all later messages");
        }
        boolean isDry = call.arguments().has("dry-run");
        Path quarantine = Rebuild.quarantine(call.layout().rootDir());
        StoreRepair repair = new StoreRepair(call.files(), call.layout(), call.sizes(), quarantine);
        List<StoreRepair.Step> steps = repair.plan(findings);
        if (steps.isEmpty()) {
            out.println("nothing that can be repaired");
            return MqStore.DAMAGED;
        }
        for (StoreRepair.Step step : steps) {
            out.println((isDry ? "would do: " : "does: ") + step.path() + " " + step.deed().text());
        }
        if (isDry) {
            out.println("would do: rebuild the rest from the log");
            return MqStore.DAMAGED;
        }
        repair.carryOut(steps);
        long records = Rebuild.run(call);
        out.println("rebuilt from " + records + " records; old files are in " + quarantine);
        out.println("verifying again:");
        return again(call);
    }

    private static void repairLog(StoreCall call) throws IOException {
        Path from = Path.of(call.arguments().require("from"));
        Path logDir = from.resolve("commitlog");
        List<LogCopy> copies =
                Files.isDirectory(logDir)
                        ? List.of(
                                new FileCopy(
                                        from.toString(),
                                        call.files(),
                                        LogFile.of(call.files(), logDir)))
                        : BackupFolder.existing(from).logs();
        if (call.arguments().has("dry-run")) {
            call.out().println("would do: repair damaged parts of the log from " + from);
            return;
        }
        long bytes =
                new Repairer(
                                call.files(),
                                call.layout(),
                                call.config().commitLogFileBytes(),
                                new LogCopies.Fixed(copies),
                                Clock.SYSTEM)
                        .repairAll();
        call.out().println("repaired " + bytes + " bytes of the log from " + from);
    }

    /** Verifies again and returns the exit code. */
    private static int again(StoreCall call) throws IOException {
        try (StoreCall second =
                new StoreCall(
                        call.arguments(), call.files(), call.layout(), call.out(), call.err())) {
            return verify(second).damages() == 0 ? MqStore.SOUND : MqStore.DAMAGED;
        }
    }

    private static Findings verify(StoreCall call) throws IOException {
        return new Verification(call, false, MAX_PRINTED).run(Long.MAX_VALUE / 2);
    }
}
