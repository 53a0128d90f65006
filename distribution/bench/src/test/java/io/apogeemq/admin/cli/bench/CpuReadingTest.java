package io.apogeemq.admin.cli.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apogeemq.admin.cli.bench.CpuReading.ThreadTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CpuReadingTest {
    private static final double EXACT = 1e-9;

    private final CpuReading before =
            new CpuReading(1.00, Map.of("1", worker(900), "2", compiler(100)));

    @Test
    void isMoreExactThanTicksAndCountsNewThreads() {
        var now =
                new CpuReading(1.01, Map.of("1", worker(903), "2", compiler(101), "3", worker(2)));

        assertEquals(0.006, now.secondsSince(before), EXACT);
        assertEquals(0.001, now.compilerSecondsSince(before), EXACT);
    }

    @Test
    void countsThreadsThatHaveEnded() {
        var now = new CpuReading(3.00, Map.of("1", worker(903)));

        assertEquals(1.98, now.secondsSince(before), EXACT);
    }

    @Test
    void takesTheTicksIfThatIsAllThereIs() {
        assertEquals(2, new CpuReading(3.00, Map.of()).secondsSince(before), EXACT);
        assertEquals(Double.NaN, CpuReading.UNKNOWN.secondsSince(before));
    }

    @Test
    void findsTheCompilersOfThisProcess() {
        assumeTrue(Files.exists(Path.of("/proc/self/schedstat")), "needs Linux");

        CpuReading now = ProcessCpu.of(ProcessHandle.current().pid()).read();

        double compilers = now.compilerSecondsSince(CpuReading.UNKNOWN);
        assertTrue(compilers > 0, now::toString);
        assertTrue(compilers < now.secondsSince(new CpuReading(0, Map.of())), now::toString);
    }

    private static ThreadTime worker(long millis) {
        return new ThreadTime(false, millis * 1_000_000, 0);
    }

    private static ThreadTime compiler(long millis) {
        return new ThreadTime(true, millis * 1_000_000, 0);
    }
}
