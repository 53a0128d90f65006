package io.apogeemq.compare.load;

import io.apogeemq.compare.method.Figure;
import io.apogeemq.compare.method.Sample;
import io.apogeemq.compare.method.Side;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** No client at all. Other loads measure their idle time in the same way. */
public record Idle() implements Load {
    /** Lets the servers finish what came before. */
    private static final Duration LEAD_IN = Duration.ofSeconds(4);

    /** The threads that only the start has needed end after a minute. */
    private static final Duration AFTER_START = Duration.ofMinutes(1);

    private static final String SLEEPS = "voluntary_ctxt_switches:";

    @Override
    public String description() {
        return "no topics and no clients";
    }

    @Override
    public Contents contents() {
        return Contents.NONE;
    }

    @Override
    public Side open(Target target) throws InterruptedException {
        Thread.sleep(AFTER_START.toMillis());
        return pace -> measure(target);
    }

    /** The compilers' share is that of one core, because there is little other work. */
    static Sample measure(Target target) throws IOException, InterruptedException {
        Thread.sleep(LEAD_IN.toMillis());
        Supplier<Usage> watch = Usage.watch(target.pids());
        Map<Path, Long> before = sleeps(target.pids());
        Thread.sleep(target.round().toMillis());
        Map<Path, Long> after = sleeps(target.pids());
        Usage usage = watch.get();
        long wakeUps =
                after.keySet().stream()
                        .mapToLong(thread -> after.get(thread) - before.getOrDefault(thread, 0L))
                        .sum();
        return new Sample(
                Map.of(
                        Figure.IDLE_CPU, 100 * usage.serverCpu() / usage.seconds(),
                        Figure.IDLE_THREADS, (double) after.size(),
                        Figure.IDLE_WAKE_UPS, wakeUps / usage.seconds()),
                usage.compilerCpu() / usage.seconds(),
                List.of());
    }

    /** How often each thread of these processes has gone to sleep. */
    static Map<Path, Long> sleeps(List<Long> pids) throws IOException {
        Map<Path, Long> counts = new HashMap<>();
        for (long pid : pids) {
            try (Stream<Path> threads = Files.list(Path.of("/proc/" + pid + "/task"))) {
                threads.forEach(thread -> count(thread, counts));
            }
        }
        return counts;
    }

    private static void count(Path thread, Map<Path, Long> counts) {
        try {
            for (String line :
                    Files.readAllLines(thread.resolve("status"), StandardCharsets.ISO_8859_1)) {
                if (line.startsWith(SLEEPS)) {
                    counts.put(thread, Long.parseLong(line.substring(SLEEPS.length()).strip()));
                }
            }
        } catch (IOException e) {
            // the thread has just ended
        }
    }
}
