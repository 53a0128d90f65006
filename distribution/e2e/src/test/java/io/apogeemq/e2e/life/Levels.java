package io.apogeemq.e2e.life;

import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.failover.ThreeNodes;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What a JVM holds: the live objects of each of our classes, threads, descriptors and folders. */
record Levels(Map<String, Long> counts) {
    private static final Pattern OUR_CLASS =
            Pattern.compile("(?m)^ *\\d+: +(\\d+) +\\d+ +(io\\.apogeemq\\.\\S+)");

    /** Files of messages and queues come and go with the traffic. */
    private static final Pattern STORED = Pattern.compile("/(commitlog|consumequeue|timer\\w*)/");

    /**
     * Measures a process after a full garbage collection.
     *
     * @param data where it keeps its files; the histogram of its heap goes beside that folder
     */
    static Levels of(long pid, Path data) {
        Map<String, Long> counts = new TreeMap<>();
        OUR_CLASS
                .matcher(histogram(pid, data.getParent()))
                .results()
                .forEach(it -> counts.put(it.group(2), Long.valueOf(it.group(1))));
        Path process = Path.of("/proc", Long.toString(pid));
        try (Stream<Path> threads = Files.list(process.resolve("task"));
                Stream<Path> descriptors = Files.list(process.resolve("fd"))) {
            counts.put("threads", threads.count());
            counts.put(
                    "descriptors",
                    descriptors.filter(it -> !STORED.matcher(target(it)).find()).count());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        counts.put("folders", countFolders(data.toFile()));
        return new Levels(counts);
    }

    /** How much each count has risen, if that is at least so much. */
    Map<String, Long> risesSince(Levels before, int least) {
        Map<String, Long> rises = new TreeMap<>(counts);
        rises.replaceAll((name, count) -> count - before.counts.getOrDefault(name, 0L));
        rises.values().removeIf(it -> it < least);
        return rises;
    }

    private static String histogram(long pid, Path folder) {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        List<String> command =
                List.of(jcmd, "-J-XX:TieredStopAtLevel=1", "" + pid, "GC.class_histogram");
        String name = "histogram-" + System.currentTimeMillis();
        return ThreeNodes.expectSuccess(OsProcess.start(name, folder, Map.of(), command));
    }

    /** Unlike a walk, it bears folders that vanish meanwhile. */
    private static long countFolders(File folder) {
        File[] inside = folder.listFiles(File::isDirectory);
        return inside == null ? 0 : 1 + Stream.of(inside).mapToLong(Levels::countFolders).sum();
    }

    private static String target(Path link) {
        try {
            return Files.readSymbolicLink(link).toString();
        } catch (IOException e) {
            return ""; // closed meanwhile
        }
    }
}
