package io.apogeemq.e2e.soak;

import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.OsProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a JVM holds: threads, sockets, other open files, live objects of its heap, and memory outside of
 * it as far as the JVM counts it ({@code -XX:NativeMemoryTracking}).
 */
record Levels(int threads, int sockets, int files, long heapKib, long directKib) {
    private static final Pattern HEAP = Pattern.compile("^Total +\\d+ +(\\d+)");
    private static final Pattern DIRECT = Pattern.compile("Other \\(.*committed=(\\d+)KB");

    /** Files of messages and queues grow in number with what is stored: each may be open once. */
    private static final Pattern STORED = Pattern.compile("/(commitlog|consumequeue/.*)/\\d+$");

    /** Room for pools that grow on demand, and for what belongs to the day's work. */
    private static final Levels SLACK = new Levels(8, 8, 64, 24 << 10, 48 << 10);

    /**
     * Measures a process after a full garbage collection.
     *
     * @param folder keeps the histogram of its heap, to be compared with later ones
     */
    static Levels of(long pid, Path folder) {
        Path process = Path.of("/proc", Long.toString(pid));
        int threads = list(process.resolve("task")).size();
        int sockets = 0;
        int files = 0;
        Set<String> stored = new HashSet<>();
        for (Path file : list(process.resolve("fd"))) {
            String target = target(file);
            if (target.startsWith("socket:")) {
                sockets++;
            } else if (!STORED.matcher(target).find() || !stored.add(target)) {
                files++;
            }
        }
        return new Levels(
                threads,
                sockets,
                files,
                ask(pid, folder, "GC.class_histogram", HEAP) >> 10,
                ask(pid, folder, "VM.native_memory", DIRECT));
    }

    /** This JVM without its proxies, which also carry the nodes' connections. Each of their threads has one socket. */
    static Levels ofClients(Path folder) {
        int proxies =
                (int)
                        Thread.getAllStackTraces().keySet().stream()
                                .filter(it -> it.getName().startsWith("proxy"))
                                .count();
        Levels all = of(ProcessHandle.current().pid(), folder);
        return new Levels(
                all.threads - proxies,
                all.sockets - proxies,
                all.files,
                all.heapKib,
                all.directKib);
    }

    /** Whether this is about as much as before, or less. */
    boolean isLike(Levels before) {
        return threads <= before.threads + SLACK.threads
                && sockets <= before.sockets + SLACK.sockets
                && files <= before.files + SLACK.files
                && heapKib <= before.heapKib + SLACK.heapKib
                && directKib <= before.directKib + SLACK.directKib;
    }

    private static long ask(long pid, Path folder, String question, Pattern wanted) {
        String name = question + "-" + pid + "-" + System.currentTimeMillis();
        Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
        try (OsProcess asked =
                OsProcess.start(
                        name,
                        folder,
                        Map.of(),
                        List.of(jcmd.toString(), Long.toString(pid), question))) {
            asked.awaitExit(Deadline.LONG);
            for (String line : asked.out()) {
                Matcher found = wanted.matcher(line);
                if (found.find()) {
                    return Long.parseLong(found.group(1));
                }
            }
            return 0; // not counted
        }
    }

    private static List<Path> list(Path folder) {
        try (var entries = Files.list(folder)) {
            return entries.toList();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot list '" + folder + "'", e);
        }
    }

    private static String target(Path link) {
        try {
            return Files.readSymbolicLink(link).toString();
        } catch (IOException e) {
            return ""; // closed meanwhile
        }
    }
}
