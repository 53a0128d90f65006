package io.apogeemq.admin.mqstore;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.archive.ArchiveLocation;
import io.apogeemq.store.archive.Block;
import io.apogeemq.store.archive.DamagedObject;
import io.apogeemq.store.archive.FoundChain;
import io.apogeemq.store.archive.ObjectIndex;
import io.apogeemq.store.archive.ObjectName;
import io.apogeemq.store.archive.ObjectReader;
import io.apogeemq.store.archive.ObjectStore;
import io.apogeemq.store.commitlog.RecordScanner;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.commons.cli.Options;

/**
 * Prints the messages of an archive without a broker: topic by topic, and each queue's in their order.
 *
 * <p>Threads: the main thread.
 */
final class DumpArchive {

    static final String OPTION = "archive";

    private final ObjectStore store;
    private final ObjectReader reader;
    private final DumpOutput output;
    private final PrintStream err;
    private final RecordScanner scanner = new RecordScanner();
    private boolean isDamaged;

    private DumpArchive(ObjectStore store, DumpOutput output, PrintStream err) {
        this.store = store;
        this.reader = new ObjectReader(store);
        this.output = output;
        this.err = err;
    }

    static Options options() {
        return new Options()
                .addOption(
                        OptionTexts.value(
                                OPTION, "print an archive instead of DIR: its archiveLocation"))
                .addOption(
                        OptionTexts.value(
                                "folder",
                                "only this folder of the archive, such as cluster/broker"))
                .addOption(OptionTexts.value("endpoint", "the archive's archiveEndpoint"))
                .addOption(OptionTexts.value("region", "the archive's archiveRegion"))
                .addOption(
                        OptionTexts.value(
                                "pathStyle", "the archive's archivePathStyle (default: true)"));
    }

    static int run(Arguments arguments, PrintStream out, PrintStream err) throws IOException {
        if (!arguments.line().getArgList().isEmpty()) {
            throw new UsageProblem("give either a store's directory or --archive");
        }
        String given = arguments.require(OPTION);
        String place = given.contains("://") ? given : Path.of(given).toAbsolutePath().toString();
        if (ArchiveLocation.problem(place).isPresent()) {
            throw new UsageProblem(
                    "--archive '" + given + "' must be a folder or s3://bucket/prefix");
        }
        var output = new DumpOutput(arguments, out, err);
        var location =
                new ArchiveLocation(
                        place,
                        arguments.text("endpoint").orElse(""),
                        arguments.text("region").orElse(""),
                        arguments.booleanOr("pathStyle", true));
        try (ObjectStore store = location.open()) {
            String prefix =
                    arguments.text("folder").map(it -> it.endsWith("/") ? it : it + '/').orElse("");
            return new DumpArchive(store, output, err).print(prefix);
        }
    }

    private int print(String prefix) throws IOException {
        SortedSet<String> folders = new TreeSet<>();
        store.list(
                prefix,
                object ->
                        ObjectName.parse(object.name()).ifPresent(it -> folders.add(it.folder())));
        if (folders.isEmpty()) {
            err.println("there are no objects of an archive here");
        }
        for (String folder : folders) {
            List<String> parts = List.of(folder.split("/", -1));
            if (output.wantsMore()
                    && (parts.size() < 2 || output.wantsTopic(parts.get(parts.size() - 2)))) {
                printFolder(folder);
            }
        }
        return isDamaged ? MqStore.DAMAGED : MqStore.SOUND;
    }

    private void printFolder(String folder) throws IOException {
        long end = -1;
        for (FoundChain.Span span : FoundChain.withHoles(store, folder)) {
            if (end >= 0 && span.from() > end) {
                complain(
                        "missing: objects "
                                + end
                                + " to "
                                + (span.from() - 1)
                                + " in '"
                                + folder
                                + "'");
            }
            for (long number = span.from(); number < span.end() && output.wantsMore(); number++) {
                printObject(span.nameOf(number));
            }
            end = span.end();
        }
    }

    private void printObject(String name) throws IOException {
        try {
            ObjectIndex object = reader.index(name);
            for (Block block : object.blocks()) {
                if (output.wantsMore()
                        && output.wants(
                                block.queueId(),
                                block.firstStoreTimestamp(),
                                block.lastStoreTimestamp())) {
                    printBlock(object, block);
                }
            }
        } catch (DamagedObject | NoSuchFileException e) {
            complain(e.getMessage());
        }
    }

    private void printBlock(ObjectIndex object, Block block) throws IOException {
        ByteBuffer records;
        try {
            records = reader.blocks(object, List.of(block)).get(0);
        } catch (DamagedObject e) {
            complain(e.getMessage());
            return;
        }
        for (int at = 0; at < records.limit() && output.wantsMore(); at += scanner.recordBytes()) {
            long physicalOffset = records.getLong(at + RecordLayout.PHYSICAL_OFFSET);
            if (scanner.inspect(records, at, records.limit(), physicalOffset, false)
                    != RecordScanner.RecordCheck.VALID) {
                complain("object '" + object.name() + "' has a block that holds no records");
                return;
            }
            if (output.wants(scanner)) {
                output.print(records.slice(at, scanner.recordBytes()), physicalOffset);
            }
        }
    }

    private void complain(String problem) {
        isDamaged = true;
        err.println(problem);
    }
}
