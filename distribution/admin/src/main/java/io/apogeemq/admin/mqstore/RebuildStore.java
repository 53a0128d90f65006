package io.apogeemq.admin.mqstore;

import io.apogeemq.store.verify.StoreRepair;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Rebuilds queues, index and checkpoint from the log. Threads: the main thread. */
final class RebuildStore {
    private RebuildStore() {}

    static StoreCommand command() {
        return StoreCommand.named("rebuild")
                .purpose("delete queues, index and checkpoint, and rebuild them from the log")
                .flag("k", "keep", "move the old files to quarantine")
                .flag("d", "dry-run", "only print what would be done")
                .examples("rebuild /var/lib/apogeemq/store", "rebuild /mnt/copy/store --keep")
                .changesStore(RebuildStore::run);
    }

    private static int run(StoreCall call) throws IOException {
        Path quarantine = Rebuild.quarantine(call.layout().rootDir());
        StoreRepair repair = new StoreRepair(call.files(), call.layout(), call.sizes(), quarantine);
        List<StoreRepair.Step> steps = repair.planRebuild();
        boolean isDry = call.arguments().has("dry-run");
        boolean isKept = call.arguments().has("keep");
        for (StoreRepair.Step step : steps) {
            call.out()
                    .println(
                            (isDry ? "would remove: " : "removes: ")
                                    + step.path()
                                    + (isKept ? ", kept in " + quarantine : ""));
        }
        if (isDry) {
            return MqStore.SOUND;
        }
        repair.carryOut(steps);
        long records = Rebuild.run(call);
        call.out().println("rebuilt from " + records + " records of the log");
        if (!isKept && !steps.isEmpty()) {
            call.files().deleteTree(quarantine);
            if (call.files().listDirectories(quarantine.getParent()).isEmpty()) {
                call.files().delete(quarantine.getParent());
            }
        }
        return MqStore.SOUND;
    }
}
