package io.apogeemq.compare.servers;

import io.apogeemq.compare.load.LoadProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The JVMs that run the loads of a comparison. One whose servers have ended serves the next run with
 * the same libraries, so that a client is compiled only once.
 */
public final class Loads implements AutoCloseable {
    /** Standard output carries the samples, so the JVM must not log there. */
    private static final String JVM =
            "-Xms1g -Xmx1g -XX:+AlwaysPreTouch -XX:+UseParallelGC -Xlog:disable";

    private final Build build;
    private final Path data;
    private final Path logs;
    private final List<Site> sites = new ArrayList<>();
    private final Map<List<String>, LoadProcess> latest = new HashMap<>();

    public Loads(Build build, Path data, Path logs) {
        this.build = build;
        this.data = data;
        this.logs = logs;
    }

    public LoadProcess with(List<String> classPath) throws IOException {
        LoadProcess process = latest.get(classPath);
        if (process == null || !process.isFree()) {
            Site site = new Site(build, 0, data, logs.resolve("load" + sites.size()));
            sites.add(site);
            List<String> command = site.java("load", classPath, JVM, LoadProcess.class.getName());
            process = new LoadProcess(site.startPiped("load", command));
            latest.put(classPath, process);
        }
        return process;
    }

    @Override
    public void close() {
        sites.forEach(Site::close);
    }
}
