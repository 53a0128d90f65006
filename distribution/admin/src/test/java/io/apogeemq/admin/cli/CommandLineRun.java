package io.apogeemq.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.MissedDeadline;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.server.StandaloneServer;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** What one run of mqadmin printed and gave back. */
public record CommandLineRun(int exitCode, String out, String err) {
    private static final Pattern TIMED_OUT =
            Pattern.compile(
                    "(no response from '[^']*' to request -?\\d+|was not finished) within \\d+ ms");

    /** Runs mqadmin with an empty environment. */
    static CommandLineRun of(String... args) {
        return in(Map.of(), args);
    }

    /** Runs mqadmin in an environment. */
    public static CommandLineRun in(Map<String, String> environment, String... args) {
        return watched(environment, line -> {}, args);
    }

    /** The same for an operator who acts on each line of the output before the command goes on. */
    public static CommandLineRun watched(
            Map<String, String> environment, Consumer<String> operator, String... args) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        PrintStream lines =
                new PrintStream(out, true, StandardCharsets.UTF_8) {
                    @Override
                    public void println(String line) {
                        super.println(line);
                        operator.accept(line);
                    }
                };
        int exitCode = MqAdmin.run(args, lines, stream(err), environment);
        return new CommandLineRun(
                exitCode,
                out.toString(StandardCharsets.UTF_8),
                err.toString(StandardCharsets.UTF_8));
    }

    /** Runs mqadmin with the NameServer of a server in its environment. */
    static CommandLineRun at(StandaloneServer server, String... args) {
        return in(Map.of("NAMESRV_ADDR", server.nameServerAddress()), args);
    }

    /** Fails with a {@link MissedDeadline} if the command has failed only because requests timed out. */
    public void assertSucceeded() {
        if (exitCode == 1
                && !errLines().isEmpty()
                && errLines().stream().allMatch(TIMED_OUT.asPredicate())) {
            throw new MissedDeadline(toString());
        }
        assertEquals(0, exitCode, this::toString);
    }

    public static void assertDone(CommandLineRun run) {
        run.assertSucceeded();
        assertEquals(List.of(), run.errLines());
    }

    /** What it printed, as one JSON object. */
    public static JsonObject json(CommandLineRun run) {
        return WireJson.object(run.out().getBytes(StandardCharsets.UTF_8));
    }

    public static List<String> words(String line) {
        return List.of(line.trim().split("\\s+"));
    }

    public List<String> outLines() {
        return out.lines().toList();
    }

    /** Without those that only say how a time was read, or that a name is new. */
    List<String> errLines() {
        return err.lines()
                .filter(it -> !it.matches("--\\w+ '.*' is read as .*"))
                .filter(it -> !it.matches("note: .* is new.*, and was created"))
                .toList();
    }

    private static PrintStream stream(ByteArrayOutputStream bytes) {
        return new PrintStream(bytes, true, StandardCharsets.UTF_8);
    }
}
