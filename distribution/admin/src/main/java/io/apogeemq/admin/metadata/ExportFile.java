package io.apogeemq.admin.metadata;

import io.apogeemq.admin.CommandFailed;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.OptionTexts;
import io.apogeemq.admin.output.IndentedJson;
import io.apogeemq.common.io.AtomicFile;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.WireJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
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
        Path folder = Path.of(call.arguments().text("filePath").orElse("/tmp/rocketmq/export"));
        Path file = folder.resolve(name);
        try {
            Files.createDirectories(folder);
            String text = IndentedJson.of(WireJson.text(content)) + System.lineSeparator();
            new AtomicFile(file.toAbsolutePath()).replace(text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new CommandFailed(
                    "can't write '" + file + "': " + e + "; choose a folder with -f");
        }
        call.answer(
                json -> json.beginObject().member("file", file.toString()).endObject(),
                out -> out.println("export " + file + " success"));
    }
}
