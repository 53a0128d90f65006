package io.apogeemq.admin.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.e2e.Deadline;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;

/** A run of mqadmin on a thread of its own, between two streams. Blanks separate its words, and {@code ~} is a blank in one. */
final class PipedCommand implements AutoCloseable {
    private final OutputStream out;
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final FutureTask<Integer> exitCode;

    PipedCommand(Map<String, String> environment, InputStream in, OutputStream out, String line) {
        String[] words =
                Stream.of(line.split(" ")).map(it -> it.replace('~', ' ')).toArray(String[]::new);
        var errors = new PrintStream(err, true, UTF_8);
        this.out = out;
        this.exitCode =
                new FutureTask<>(
                        () -> MqAdmin.run(words, new ByteStreams(in, out), errors, environment));
        new Thread(exitCode, "piped").start();
    }

    static PipedCommand start(TwoBrokers cluster, InputStream in, String line) {
        return new PipedCommand(
                Map.of("NAMESRV_ADDR", cluster.nameServer()),
                in,
                new ByteArrayOutputStream(),
                line);
    }

    static CommandLineRun run(TwoBrokers cluster, String input, String line) {
        return start(cluster, new ByteArrayInputStream(input.getBytes(UTF_8)), line).end();
    }

    static List<String> numbers(int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(Integer::toString).toList();
    }

    /** A confirmed message enters its queue a moment later. */
    static void awaitStored(TwoBrokers cluster, String topic, int count) {
        Deadline.await(
                () -> cluster.run("consume --bodies -t " + topic).outLines().size() == count,
                () -> topic + " has not " + count + " messages");
    }

    void awaitLines(int count) {
        Deadline.await(() -> printed().lines().count() >= count, this::toString);
    }

    void awaitWarning(String text) {
        Deadline.await(() -> err.toString(UTF_8).contains(text), this::toString);
    }

    CommandLineRun end() {
        int code =
                Assertions.assertDoesNotThrow(
                        () -> exitCode.get(Deadline.LONG.toSeconds(), TimeUnit.SECONDS),
                        this::toString);
        return new CommandLineRun(code, printed(), err.toString(UTF_8));
    }

    private String printed() {
        return out instanceof ByteArrayOutputStream bytes ? bytes.toString(UTF_8) : "";
    }

    @Override
    public void close() {
        exitCode.cancel(true);
    }

    @Override
    public String toString() {
        return printed() + err.toString(UTF_8);
    }
}
