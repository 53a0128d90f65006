package io.apogeemq.compare.load;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
@Live
class IdleTest {
    @Test
    void countsTheSleepsOfEachThread() throws Exception {
        Path thread = Path.of("/proc/thread-self").toRealPath();
        long before = sleepsOf(thread);

        // This thread has to wait for a program that it starts.
        new ProcessBuilder("sleep", "0.1").start().waitFor();

        assertTrue(sleepsOf(thread) > before);
    }

    private static long sleepsOf(Path thread) throws IOException {
        return Idle.sleeps(List.of(ProcessHandle.current().pid())).get(thread);
    }
}
