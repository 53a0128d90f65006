package io.apogeemq.e2e;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Apache's mqadmin, by default of release 5: one process for all commands. Confined to the test's thread. */
public final class ApacheTools implements AutoCloseable {
    private final OsProcess process;

    public ApacheTools(Path folder) {
        this(folder, Peer.ROCKETMQ_5);
    }

    public ApacheTools(Path folder, Peer peer) {
        process =
                OsProcess.start(
                        "apache-tools",
                        folder,
                        Map.of("ROCKETMQ_HOME", folder.toString()),
                        QuickJvm.command(
                                "-Xmx96m",
                                "-Duser.home=" + folder.resolve("home"),
                                "-cp",
                                peer.clientClassPath(),
                                "io.apogeemq.witness.Tools"));
        process.awaitStart("@ready"::equals, "@ready");
    }

    /** Runs a command, its words separated by single spaces, and returns what it prints. */
    public String run(String command) {
        int before = process.out().size();
        process.writeLine(command);
        process.awaitLine(before, "@done"::equals, "the end of " + command);
        List<String> printed = process.out().subList(before, process.out().size());
        return String.join("\n", printed.subList(0, printed.indexOf("@done")));
    }

    /** Repeats a command that only reads, or may be repeated: on a busy machine it can time out. */
    public void awaitPrinted(String expected, String command) {
        Deadline.await(
                () -> run(command).contains(expected),
                () -> command + " does not print " + expected + ": " + run(command));
    }

    @Override
    public void close() {
        process.close();
    }
}
