package io.apogeemq.admin.cli.metadata;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.common.io.AtomicFile;
import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.WireJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.apache.commons.cli.Option;

/** The file that an export writes, in the folder of {@code --filePath}. Threads: confined to the main thread. */
final class ExportFile {
    private ExportFile() {}

    static Option option() {
        return OptionTexts.value(
                "f", "filePath", "folder for the file (default: /tmp/rocketmq/export)");
    }

    /** Writes the file, keeps an earlier one as {@code .bak}, and prints the command's result. */
    static void write(Invocation call, String name, JsonBody content) {
        report(call, save(call, name, content, false));
    }

    /** The same for a text. */
    static void writeText(Invocation call, String name, String content) {
        report(call, save(call, name, content, false));
    }

    /** The same for several files, by name. The result names their folder. */
    static void write(Invocation call, Map<String, JsonBody> contents) {
        contents.forEach((name, content) -> save(call, name, content, false));
        report(call, folder(call));
    }

    /** The same for a file that only its owner may read. It replaces an earlier one. */
    static void writeSecret(Invocation call, String name, JsonBody content) {
        report(call, save(call, name, content, true));
        call.warn("The file has passwords in plain text. Delete it after the import.");
    }

    private static Path folder(Invocation call) {
        return Path.of(call.arguments().text("filePath").orElse("/tmp/rocketmq/export"));
    }

    private static Path save(Invocation call, String name, JsonBody content, boolean isSecret) {
        return save(call, name, WireJson.indented(content) + System.lineSeparator(), isSecret);
    }

    private static Path save(Invocation call, String name, String content, boolean isSecret) {
        Path folder = folder(call);
        Path file = folder.resolve(name);
        byte[] text = content.getBytes(StandardCharsets.UTF_8);
        try {
            DurableFiles.onDisk().createPrivateDirectory(folder);
            if (isSecret) {
                Path temporary = Files.createTempFile(folder, name, ".tmp"); // for its owner alone
                Files.write(temporary, text, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
                Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
            } else {
                new AtomicFile(file.toAbsolutePath()).replace(text);
            }
        } catch (IOException e) {
            throw new CommandFailed(
                    "can't write '" + file + "': " + e + "; choose a folder with -f");
        }
        return file;
    }

    private static void report(Invocation call, Path file) {
        call.answer(
                json -> json.beginObject().member("file", file.toString()).endObject(),
                out -> out.println("export " + file + " success"));
    }
}
