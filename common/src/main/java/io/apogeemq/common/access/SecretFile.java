package io.apogeemq.common.access;

import io.apogeemq.common.io.TextInput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * A file with one secret on each line. Blanks around a line, empty lines and a byte order mark don't count, so no editor
 * changes a secret. Errors quote nothing.
 */
public final class SecretFile {
    private static final int MAX_BYTES = 64 << 10;

    private SecretFile() {}

    public static List<Secret> read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return read(in, "'" + file + "'");
        } catch (NoSuchFileException e) {
            throw Words.invalid("there is no file '" + file + "'");
        } catch (IOException e) {
            throw Words.invalid("'" + file + "' can't be read: " + e);
        }
    }

    /** @param name for errors */
    public static List<Secret> read(InputStream in, String name) {
        try {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            String text = TextInput.decode(bytes);
            if (bytes.length <= MAX_BYTES && !TextInput.isValid(text)) {
                throw Words.invalid(
                        name + ": line " + TextInput.invalidLine(text) + " " + TextInput.NOT_UTF_8);
            }
            List<String> lines =
                    text.lines().map(String::strip).filter(it -> !it.isEmpty()).toList();
            if (bytes.length > MAX_BYTES
                    || lines.stream()
                            .anyMatch(
                                    it ->
                                            it.length() > Secret.MAX_CHARS
                                                    || !Words.isVisible(it.replace(" ", "")))) {
                throw Words.invalid(
                        name
                                + " must have lines of at most "
                                + Secret.MAX_CHARS
                                + " visible characters");
            }
            return lines.stream().map(Secret::of).toList();
        } catch (IOException e) {
            throw Words.invalid(name + " can't be read: " + e);
        }
    }
}
