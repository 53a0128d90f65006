package io.apogeemq.remoting.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.Live;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Live
class RoutingThreadsTest {
    @ParameterizedTest
    @CsvSource({"1,1", "2,1", "8,4", "64,8"})
    void growWithTheCores(int cores, int threads) {
        try (var loops = new EventLoops("io", 1, EventLoops.Transport.NIO)) {
            assertEquals(
                    threads,
                    ((IoThreadGroup) loops.separateRouting(cores).group()).executorCount());
        }
    }
}
