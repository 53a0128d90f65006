package io.apogeemq.admin.mqstore;

import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.store.commitlog.LogFile;
import io.apogeemq.store.commitlog.LogWalk;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.verify.SeenOffsets;
import java.io.IOException;
import java.util.List;

/** Prints the messages of the log, even if it is damaged. Threads: the main thread. */
final class DumpStore {
    static final String NAME = "dump";

    private DumpStore() {}

    static StoreCommand command() {
        return StoreCommand.named(NAME)
                .purpose(
                        "print the messages of the log as JSON, one per line, even from a damaged store")
                .value("t", "topic", "only messages of this topic")
                .value("i", "queueId", "only messages of this queue")
                .with(OptionTexts.time(null, "from", "stored at this time or later"))
                .with(OptionTexts.time(null, "to", "stored before this time"))
                .value("limit", "maximum number of messages")
                .value(
                        "body",
                        "auto: text if valid UTF-8, else base64; base64; none (default:" + " auto)")
                .with(DumpArchive.options())
                .examples(
                        "dump /var/lib/apogeemq/store --topic orders --limit 10",
                        "dump /mnt/backup/store --from 2026-01-31#00:00:00:000 > messages.jsonl",
                        "dump --archive s3://bucket/mq --topic orders")
                .readsStore(DumpStore::run);
    }

    private static int run(StoreCall call) throws IOException {
        var output = new DumpOutput(call.arguments(), call.out(), call.err());
        List<LogFile> log = LogFile.of(call.files(), call.layout().commitLogDir());
        RecordScanner scanner = new RecordScanner();
        SeenOffsets seen = new SeenOffsets();
        try (LogWalk walk =
                new LogWalk(call.files(), log, LogWalk.Range.ALL, scanner, seen, bytes -> {})) {
            LogWalk.Step step = walk.next();
            while (step != LogWalk.Step.END && output.wantsMore()) {
                if (step == LogWalk.Step.RECORD) {
                    seen.note(scanner);
                    if (output.wants(scanner)) {
                        output.print(walk.record(), walk.recordOffset());
                    }
                } else if (step != LogWalk.Step.SEARCHING) {
                    complain(call, walk, step);
                }
                step = walk.next();
            }
        }
        return MqStore.SOUND;
    }

    private static void complain(StoreCall call, LogWalk walk, LogWalk.Step step) {
        call.err()
                .println(
                        (step == LogWalk.Step.GAP ? "missing: " : "damaged: ")
                                + "log offsets "
                                + walk.rangeFrom()
                                + " to "
                                + walk.rangeTo()
                                + (step == LogWalk.Step.GAP ? "" : ": " + walk.why()));
    }
}
