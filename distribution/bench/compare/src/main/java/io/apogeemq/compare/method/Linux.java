package io.apogeemq.compare.method;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** This machine, as {@code /proc} shows it. Threads: confined to one. */
public final class Linux implements Machine {
    private long foreignTicks;
    private long allTicks;

    @Override
    public void settle() throws IOException, InterruptedException {
        new ProcessBuilder("sync").start().waitFor();
    }

    /** Counts user time and the host's. The kernel's time is mostly spent on our own writes. */
    @Override
    public double foreignShare() throws IOException {
        // cpu user nice system idle iowait irq softirq steal
        String[] columns = Files.readAllLines(Path.of("/proc/stat")).get(0).split(" +");
        long[] ticks = Arrays.stream(columns, 1, 9).mapToLong(Long::parseLong).toArray();
        ProcessHandle self = ProcessHandle.current();
        long own = userTicks(self) + self.descendants().mapToLong(Linux::userTicks).sum();
        long foreign = ticks[0] + ticks[1] + ticks[7] - own;
        long all = Arrays.stream(ticks).sum();
        double share = (double) (foreign - foreignTicks) / Math.max(1, all - allTicks);
        foreignTicks = foreign;
        allTicks = all;
        return share;
    }

    /** Includes the children that have ended. */
    private static long userTicks(ProcessHandle process) {
        try {
            String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"));
            String[] columns = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
            return Long.parseLong(columns[11]) + Long.parseLong(columns[13]);
        } catch (IOException e) {
            return 0; // it has just ended
        }
    }
}
