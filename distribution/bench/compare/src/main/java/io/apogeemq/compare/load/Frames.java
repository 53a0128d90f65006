package io.apogeemq.compare.load;

import com.alibaba.fastjson2.JSON;
import com.alibaba.fastjson2.JSONObject;
import io.apogeemq.admin.cli.MqAdmin;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.compare.client.Topic;
import io.apogeemq.compare.method.Figure;
import io.apogeemq.compare.method.Pace;
import io.apogeemq.compare.method.Sample;
import io.apogeemq.compare.method.Side;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * A load of {@code mqadmin bench} for one broker. Its prepared frames cost little, so the broker sets the pace.
 *
 * @param kind its option {@code --load}
 * @param rate requests a second, or {@link Traffic#UNLIMITED}
 */
public record Frames(String kind, int bodyBytes, int rate) implements Load {
    private static final int DRAINED_PER_SECOND_OF_ROUND = 256_000;
    private static final int HURRY = 10;
    private static final Duration PATIENCE = Duration.ofSeconds(120);

    /** 80,000 sends in flight. A refused one is replaced at once. */
    private static final String OVERLOAD = " --connections 8 --window 10000";

    /** Apache's broker refuses a few sends at saturation. Many would distort, as refusals are cheap. */
    private static final double MAX_REFUSED_SHARE = 0.01;

    @Override
    public String description() {
        return "mqadmin " + command(rate);
    }

    private String command(int atRate) {
        return "bench --load "
                + kind
                + " --size "
                + bodyBytes
                + (atRate == Traffic.UNLIMITED ? "" : " --rate " + atRate);
    }

    @Override
    public Contents contents() {
        return Contents.oneTopic(Topic.Kind.NORMAL, 4, 0);
    }

    @Override
    public Side open(Target target) {
        AdminClient admin = AdminClient.connect(target.endpoints().servers());
        return pace -> round(target, admin, pace);
    }

    private Sample round(Target target, AdminClient admin, Pace pace) throws Exception {
        int atRate = pace == Pace.HURRIED ? HURRY * rate : rate;
        boolean isOverload = pace == Pace.OVERLOAD;
        if (rate == Traffic.UNLIMITED && !isDrain()) {
            FreePages.touchFor(target.round());
        }
        long before = stored(admin);
        Supplier<Usage> watch = Usage.watch(target.pids());
        JSONObject report = run(target, atRate, isOverload);
        double compilerShare = watch.get().compilerShare();

        long messages = report.getLongValue("messages");
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (stored(admin) - before < messages && System.nanoTime() - end < 0) {
            Thread.sleep(100);
        }
        long added = stored(admin) - before;
        List<String> faults = new ArrayList<>();
        if (isDrain() ? added != messages : added < messages) {
            faults.add("the load counted " + messages + " messages, and the queues " + added);
        }
        if (isOverload) {
            double inTime = report.getDoubleValue("percentWithin3Seconds") / 100;
            double goodput = inTime * report.getDoubleValue("messagesPerSecond");
            return new Sample(Map.of(Figure.GOODPUT, goodput), compilerShare, faults);
        }
        if (report.getLongValue("failures") > MAX_REFUSED_SHARE * messages) {
            faults.add(report.get("failures") + " requests failed");
        }
        Traffic.shortfall(report.getDoubleValue("messagesPerSecond"), atRate)
                .ifPresent(faults::add);
        return new Sample(figures(report), compilerShare, faults);
    }

    private JSONObject run(Target target, int atRate, boolean isOverload) throws IOException {
        long seconds = target.round().toSeconds();
        // In the first 3 s of an overload, no answer can be late.
        int leadIn = isOverload ? 3 : rate == Traffic.UNLIMITED ? 0 : 1;
        // A drain first reads its backlog unmeasured, while the broker still flushes it.
        String length =
                isDrain()
                        ? "--warmUp 1 --messages " + DRAINED_PER_SECOND_OF_ROUND * seconds
                        : "--warmUp " + leadIn + " --seconds " + seconds;
        Path file = Path.of("bench.json");
        Files.deleteIfExists(file);
        String line =
                "%s %s -n %s -t %s --pid %d --json %s"
                        .formatted(
                                command(atRate) + (isOverload ? OVERLOAD : ""),
                                length,
                                target.endpoints().servers(),
                                topic(),
                                target.pids().get(0),
                                file);
        MqAdmin.run(line.split(" "), System.out, System.err, Map.of());
        return JSON.parseObject(Files.readString(file));
    }

    private Map<Figure, Double> figures(JSONObject report) {
        Map<Figure, Double> figures = new EnumMap<>(Figure.class);
        double workShare = 1 - report.getDoubleValue("brokerCompilerPercent") / 100;
        figures.put(
                Figure.SERVER_CPU, workShare * report.getDoubleValue("brokerCpuSecondsPerMillion"));
        double p50 = report.getDoubleValue("p50Micros") / 1000;
        double p99 = report.getDoubleValue("p99Micros") / 1000;
        figures.putAll(
                switch (kind) {
                    case "e2e" -> Map.of(Figure.DELIVERY_P50, p50, Figure.DELIVERY_P99, p99);
                    case "sync" -> Map.of(Figure.ANSWER_P50, p50, Figure.ANSWER_P99, p99);
                    default -> Map.of(Figure.RATE, report.getDoubleValue("messagesPerSecond"));
                });
        return figures;
    }

    private long stored(AdminClient admin) {
        return admin.topics().stats(topic()).offsetTable().values().stream()
                .mapToLong(queue -> queue.maxOffset())
                .sum();
    }

    private String topic() {
        return contents().topics().get(0).name();
    }

    private boolean isDrain() {
        return kind.equals("drain");
    }
}
