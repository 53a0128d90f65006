package io.apogeemq.admin.cli.setup;

import io.apogeemq.common.io.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A temporary folder that only its owner can enter. Closing deletes what is left of it. */
record Scratch(Path path) implements AutoCloseable {
    static Scratch in(Path parent) throws IOException {
        return new Scratch(Files.createTempDirectory(parent, ".apogeemq-"));
    }

    @Override
    public void close() throws IOException {
        FileTrees.delete(path);
    }
}
