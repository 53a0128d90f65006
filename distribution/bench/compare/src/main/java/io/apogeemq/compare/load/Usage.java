package io.apogeemq.compare.load;

import io.apogeemq.admin.cli.bench.CpuReading;
import io.apogeemq.admin.cli.bench.ProcessCpu;
import java.util.List;
import java.util.function.Supplier;

/** The time that some work took, in seconds. The CPU times leave out that of the JIT compilers. */
record Usage(double seconds, double serverCpu, double clientCpu, double compilerCpu) {
    static final Usage NONE = new Usage(0, 0, 0, 0);

    /** Begins to watch these servers and this JVM. The result gives their usage since now. */
    static Supplier<Usage> watch(List<Long> pids) {
        long startNanos = System.nanoTime();
        List<CpuReading> serversBefore = pids.stream().map(Usage::read).toList();
        CpuReading clientBefore = read(ProcessHandle.current().pid());
        return () -> {
            Usage sum = new Usage((System.nanoTime() - startNanos) / 1e9, 0, 0, 0);
            for (int i = 0; i < pids.size(); i++) {
                CpuReading server = read(pids.get(i));
                double compilers = server.compilerSecondsSince(serversBefore.get(i));
                sum =
                        sum.plus(
                                new Usage(
                                        0,
                                        server.secondsSince(serversBefore.get(i)) - compilers,
                                        0,
                                        compilers));
            }
            CpuReading client = read(ProcessHandle.current().pid());
            double compilers = client.compilerSecondsSince(clientBefore);
            return sum.plus(
                    new Usage(0, 0, client.secondsSince(clientBefore) - compilers, compilers));
        };
    }

    private static CpuReading read(long pid) {
        return ProcessCpu.of(pid).read();
    }

    Usage plus(Usage more) {
        return new Usage(
                seconds + more.seconds,
                serverCpu + more.serverCpu,
                clientCpu + more.clientCpu,
                compilerCpu + more.compilerCpu);
    }

    double compilerShare() {
        return compilerCpu / (serverCpu + clientCpu + compilerCpu);
    }
}
