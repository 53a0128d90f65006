package io.apogeemq.broker.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.CapturedLog;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.common.io.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MembersFileTest {
    private static final List<String> A = List.of("a:10911");
    private static final List<String> B = List.of("b:10911");

    @TempDir Path directory;
    private final ManualClock clock = new ManualClock();

    @Test
    void forgetsAMemberAfterADay() {
        MembersFile members = open();
        members.with(A);
        clock.advance(Duration.ofHours(23));
        assertEquals(List.of("b:10911", "a:10911"), members.with(B));
        clock.advance(Duration.ofHours(2));

        assertEquals(B, members.with(List.of()));
        assertEquals(B, open().with(List.of()));
    }

    @Test
    void takesThePreviousVersionOfADamagedFile() throws IOException {
        open().with(A);
        open().with(B);
        Files.write(directory.resolve("members"), new byte[16]);

        assertEquals(A, open().with(List.of()));
    }

    @Test
    void replacesADamagedFileThatHasNoPreviousVersion() throws IOException {
        Files.write(directory.resolve("members"), new byte[16]);

        assertEquals(A, open().with(A));
        assertEquals(A, open().with(List.of()));
    }

    @Test
    void warnsOnceWhileItCantWriteAndSavesLater() throws IOException {
        Path obstacle = Files.createDirectory(directory.resolve("members.tmp"));
        MembersFile members = open();
        try (CapturedLog log = new CapturedLog()) {
            assertEquals(A, members.with(A));
            assertEquals(A, members.with(A));
            assertEquals(1, log.warnings().stream().filter(it -> it.contains("members")).count());
        }
        Files.delete(obstacle);

        members.with(List.of());

        assertEquals(A, open().with(List.of()));
    }

    private MembersFile open() {
        return new MembersFile(new AtomicFile(directory.resolve("members")), clock, true);
    }
}
