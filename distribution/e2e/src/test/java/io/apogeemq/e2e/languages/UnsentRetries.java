package io.apogeemq.e2e.languages;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Recognises a retry that Python's {@code rocketmq} 0.4.4 has dropped without sending it, which no broker can mend.
 * Its log names no cause for each message, and a killed server keeps no record. So the proof is in its system calls.
 *
 * @param log the lines of the client's own log
 * @param sentBack the physical offsets in all send-backs that the client has written to a socket
 */
record UnsentRetries(List<String> log, Set<String> sentBack) {
    /** A message in its topic, or one of its retries. */
    record Copy(String key, String messageId, int reconsumeTimes, long physicalOffset) {}

    /** The words of {@code strace} that record the writes, and leave the client the same process. */
    static final String TRACING =
            "-D -f --seccomp-bpf -qq -e trace=write,writev,sendto,sendmsg -s 65536 -o writes.txt";

    private static final String GAVE_UP = "[sendMessageBack:";
    private static final Pattern SEND_BACK =
            Pattern.compile("\"code\":36,.*?\"offset\":\"(\\d+)\"");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MMM-dd HH:mm:ss", Locale.ENGLISH);

    /** The client waits 3 s for its lock, and as long for a connection. */
    private static final int GIVES_UP_SECONDS = 10;

    static UnsentRetries in(Path folder) throws IOException {
        List<String> log = new ArrayList<>();
        try (var files = Files.list(folder.resolve("logs/rocketmq-cpp"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                log.addAll(Files.readAllLines(file, ISO_8859_1));
            }
        }
        return of(log, Files.readString(folder.resolve("writes.txt"), ISO_8859_1));
    }

    static UnsentRetries of(List<String> log, String writes) {
        // One request may span two buffers of a call.
        String joined =
                writes.replaceAll("\", iov_len=\\d+}, \\{iov_base=\"", "").replace("\\\"", "\"");
        Set<String> sentBack =
                SEND_BACK
                        .matcher(joined)
                        .results()
                        .map(it -> it.group(1))
                        .collect(Collectors.toSet());
        assertFalse(sentBack.isEmpty(), "the trace shows no send-back, so it proves nothing");
        return new UnsentRetries(log, sentBack);
    }

    boolean includes(Copy copy) {
        String message = "its msgId is:" + copy.messageId() + ",";
        String attempt = "reconsume times is:" + copy.reconsumeTimes() + "[";
        return !sentBack.contains(String.valueOf(copy.physicalOffset()))
                && timesOf(message, attempt).anyMatch(this::gaveUpSoonAfter);
    }

    long failedSendBacks() {
        return timesOf(GAVE_UP).count();
    }

    private boolean gaveUpSoonAfter(LocalDateTime failure) {
        return timesOf(GAVE_UP)
                .anyMatch(
                        it ->
                                !it.isBefore(failure)
                                        && it.isBefore(failure.plusSeconds(GIVES_UP_SECONDS)));
    }

    private Stream<LocalDateTime> timesOf(String... texts) {
        return log.stream()
                .filter(it -> Stream.of(texts).allMatch(it::contains))
                .map(it -> LocalDateTime.parse(it.split("[\\[\\].]", 3)[1], TIME));
    }
}
