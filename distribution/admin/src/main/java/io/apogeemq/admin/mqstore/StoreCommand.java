package io.apogeemq.admin.mqstore;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.CommandSyntax;
import io.apogeemq.store.closed.ForeignFormats;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.verify.ReadOnlyFiles;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import org.apache.commons.cli.Options;

/**
 * A command of mqstore: its syntax and its action.
 *
 * <p>Threads: immutable; the action runs on the main thread.
 *
 * @param name the name on the command line
 * @param purpose a short description that starts with a verb
 * @param options command-specific options; the common ones are added
 * @param examples command lines without the program's name
 */
record StoreCommand(
        String name,
        String purpose,
        Options options,
        List<String> examples,
        DirectoryAction action) {

    /** The action of a command on a directory that need not be a store. */
    interface DirectoryAction {

        /** Returns the exit code. */
        int run(Arguments arguments, StoreLayout layout, PrintStream out, PrintStream err)
                throws IOException;
    }

    /** The action of a command, run while the store is locked. */
    interface Action {

        /** Returns the exit code. */
        int run(StoreCall call) throws IOException;
    }

    static Builder named(String name) {
        return new Builder(name);
    }

    /** A command that lacks its action. */
    static final class Builder extends CommandSyntax<Builder> {
        private final String name;

        private Builder(String name) {
            this.name = name;
        }

        StoreCommand runs(DirectoryAction action) {
            return new StoreCommand(name, purpose, options, examples, action);
        }

        /** The action gets an existing store, and is prevented from writing. */
        StoreCommand readsStore(Action action) {
            return with(StoreCall.options()).runs(onStore(false, action));
        }

        StoreCommand changesStore(Action action) {
            return with(StoreCall.options()).runs(onStore(true, action));
        }
    }

    private static DirectoryAction onStore(boolean changesFiles, Action action) {
        return (arguments, layout, out, err) -> {
            StoreFiles files = changesFiles ? StoreFiles.onDisk() : new ReadOnlyFiles();
            if (changesFiles) {
                ForeignFormats.refuse(files, layout, List.of());
            }
            try (StoreCall call = new StoreCall(arguments, files, layout, out, err)) {
                if (changesFiles && !arguments.has("dry-run")) {
                    ForeignFormats.noteTakeover(files, layout);
                }
                return action.run(call);
            }
        };
    }
}
