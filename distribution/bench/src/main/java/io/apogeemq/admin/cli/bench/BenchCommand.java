package io.apogeemq.admin.cli.bench;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.CommandList;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.bench.BenchOptions.Load;
import io.apogeemq.admin.cli.bench.BenchOptions.Way;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UsageProblem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** Puts load on a broker and measures its performance. Threads: confined to the main thread. */
public final class BenchCommand implements CommandList {
    private static final int DEFAULT_QUEUES = 4;
    private static final int DEFAULT_BODY_BYTES = 128;
    private static final int DEFAULT_CONNECTIONS = 4;
    private static final int DEFAULT_WINDOW = 64;
    private static final int DEFAULT_CLIENT_WINDOW = 1024; // times 4: a producer's own default
    private static final int DEFAULT_BATCH = 32;
    private static final int DEFAULT_E2E_RATE = 1000;
    private static final int DEFAULT_TIMED_RATE = 10_000;
    private static final int DEFAULT_DRAINED = 1_000_000;
    private static final int DEFAULT_CREATED = 2500;
    private static final int MAX_TOPICS = 100_000;
    private static final int MAX_QUEUES = 100_000;
    private static final int MAX_BODY_BYTES = 4 * 1024 * 1024;

    @Override
    public List<Command> commands() {
        return List.of(command());
    }

    public static Command command() {
        return Command.named("bench", Subject.MEASURING)
                .purpose("put load on all masters and measure rate, latency and their CPU time")
                .value(
                        "l",
                        "load",
                        "produce, batch, sync, drain, e2e, delayed, timed, burst, transaction,"
                                + " topics: creates topics one after the other, or disk: fsyncs without a broker (default produce)")
                .value("via", "raw: pre-encoded frames; client: the client library (default raw)")
                .value("t", "topic", "topic, created if missing (default Bench)")
                .value(
                        "topics",
                        "produce, batch, sync, topics: use this many new topics, and delete"
                                + " them at the end (default 1; topics 2500)")
                .flag(null, "keepTopics", "do not delete these topics")
                .value("q", "queues", "queues of each topic on each master (default 4)")
                .value("s", "size", "body size in bytes (default 128)")
                .value("c", "connections", "connections to each master (default 4; sync and e2e 1)")
                .value(
                        "w",
                        "window",
                        "requests in flight per connection (default 64; sync 1; produce via"
                                + " client: messages, 1024)")
                .value("b", "batch", "messages per batch or pull (default 32)")
                .value(
                        "r",
                        "rate",
                        "total requests per second, for drain its pulls (default: no limit; e2e 1000; timed and"
                                + " burst: messages due in each second, 10000)")
                .value(
                        "seconds",
                        "measured time, or time limit of drain, delayed and topics (default 10; for"
                                + " these 120)")
                .value("warmUp", "seconds of warm-up with the same load (default 3)")
                .flag(
                        null,
                        "untilCompiled",
                        "end the warm-up early, when the JIT compilers of the broker and of this command have gone quiet; needs a broker on this machine")
                .value("messages", "drain, delayed: messages to send (default 1000000)")
                .value("dir", "disk: directory on the disk to measure (default .)")
                .value(
                        "pid",
                        "process id of the broker, if there is only one (default: the process that listens on its port)")
                .value("json", "also write the result as JSON to this file")
                .examples(
                        "--load produce --seconds 20",
                        "--load e2e --rate 1000 --output json",
                        "--load produce --topics 2500 --queues 8",
                        "--load sync --via client")
                .runs(BenchCommand::run);
    }

    private static void run(Invocation call) {
        BenchOptions options = parse(call);
        BenchReport report;
        try {
            report = new Bench(options, call::line, call::warn).run(call::admin);
            if (call.arguments().has("json")) {
                Files.write(Path.of(call.arguments().require("json")), report.toJson());
            }
        } catch (IOException e) {
            throw new CommandFailed("the load was aborted: " + e);
        }
        call.answer(report, report::print);
        if (report.failures() > 0 || report.messages() == 0) {
            throw new CommandFailed(
                    report.failures()
                            + " requests failed, "
                            + report.messages()
                            + " messages succeeded; the first failure: "
                            + report.firstFailure());
        }
    }

    private static BenchOptions parse(Invocation call) {
        Arguments arguments = call.arguments();
        Load load = oneOf(Load.class, "load", arguments.text("load").orElse("produce"));
        String nameServers = load == Load.DISK ? "" : call.nameServers();
        Way way = way(call, load);
        int rate = arguments.intOr("rate", defaultRate(load), 0, Integer.MAX_VALUE);
        if (rate == 0 && (load == Load.TIMED || load == Load.BURST)) {
            throw new CommandFailed("with --rate 0 no message is ever due; give 1 or more");
        }
        boolean isSingle = load == Load.SYNC || load == Load.E2E;
        int queues = arguments.intOr("queues", DEFAULT_QUEUES, 1, MAX_QUEUES);
        return new BenchOptions(
                load,
                way,
                nameServers,
                call.credentials(),
                call.tls(),
                arguments.text("topic").orElse(BenchOptions.DEFAULT_TOPIC),
                topics(arguments, load, way, queues),
                arguments.has("keepTopics"),
                queues,
                arguments.intOr("size", DEFAULT_BODY_BYTES, 1, MAX_BODY_BYTES),
                arguments.intOr("connections", isSingle ? 1 : DEFAULT_CONNECTIONS, 1, 1_000),
                arguments.intOr("window", defaultWindow(load, way), 1, 10_000),
                arguments.intOr("batch", DEFAULT_BATCH, 1, 10_000),
                rate,
                Duration.ofSeconds(
                        arguments.intOr(
                                "seconds",
                                load == Load.DRAIN || load == Load.DELAYED || load == Load.TOPICS
                                        ? 120
                                        : 10,
                                1,
                                86_400)),
                Duration.ofSeconds(arguments.intOr("warmUp", 3, 0, 3_600)),
                arguments.has("untilCompiled"),
                arguments.longOr("messages", DEFAULT_DRAINED, 1, Long.MAX_VALUE),
                Path.of(arguments.text("dir").orElse(".")),
                arguments.longOr("pid", 0, 0, Long.MAX_VALUE));
    }

    /** Some loads have only one way, and the report must name the one that was measured. */
    private static Way way(Invocation call, Load load) {
        Way asked = oneOf(Way.class, "via", call.arguments().text("via").orElse("raw"));
        Way way =
                switch (load) {
                    case TRANSACTION -> Way.CLIENT;
                    case DELAYED, TIMED, BURST -> Way.RAW;
                    default -> asked;
                };
        if (way != asked && call.arguments().has("via")) {
            call.warn("this load always runs with --via " + way.name().toLowerCase(Locale.ROOT));
        }
        return way;
    }

    private static int topics(Arguments arguments, Load load, Way way, int queues) {
        if (load == Load.TOPICS) {
            return arguments.intOr("topics", DEFAULT_CREATED, 1, MAX_TOPICS);
        }
        int topics = arguments.intOr("topics", 1, 1, MAX_QUEUES / queues);
        boolean onlySends = load == Load.PRODUCE || load == Load.BATCH || load == Load.SYNC;
        if (topics > 1 && !(onlySends && way == Way.RAW)) {
            throw new UsageProblem(
                    "--topics needs --load topics, or --load produce, batch or sync with --via raw");
        }
        return topics;
    }

    private static int defaultWindow(Load load, Way way) {
        if (load == Load.PRODUCE && way == Way.CLIENT) {
            return DEFAULT_CLIENT_WINDOW;
        }
        return load == Load.SYNC ? 1 : DEFAULT_WINDOW;
    }

    private static int defaultRate(Load load) {
        return switch (load) {
            case E2E -> DEFAULT_E2E_RATE;
            case TIMED, BURST -> DEFAULT_TIMED_RATE;
            default -> 0;
        };
    }

    private static <E extends Enum<E>> E oneOf(Class<E> type, String option, String text) {
        for (E value : type.getEnumConstants()) {
            if (value.name().equalsIgnoreCase(text)) {
                return value;
            }
        }
        List<String> names =
                Arrays.stream(type.getEnumConstants())
                        .map(v -> v.name().toLowerCase(Locale.ROOT))
                        .toList();
        throw new UsageProblem(
                "--" + option + " '" + text + "' must be one of " + String.join(", ", names));
    }
}
