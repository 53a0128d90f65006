package io.apogeemq.e2e;

import java.util.List;
import java.util.stream.Stream;

/**
 * Where a process runs: beside the test, or in a network namespace.
 *
 * @param launcher the words before a command that run it there, in the same process
 */
public record Host(String ip, List<String> launcher) {
    public static final Host LOCAL = new Host("127.0.0.1", List.of());

    /** What a broker announces. Clients treat names and addresses differently, and the manual uses names. */
    public String name() {
        return equals(LOCAL) ? "localhost" : ip;
    }

    public String address(int port) {
        return (ip.contains(":") ? "[" + ip + "]" : ip) + ":" + port;
    }

    public List<String> command(String... words) {
        return Stream.concat(launcher.stream(), Stream.of(words)).toList();
    }
}
