package io.apogeemq.admin.cli.bench;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.apogeemq.admin.cli.bench.CpuReading.ThreadTime;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * CPU time and memory of one or more processes on this machine, read from {@code /proc}. Values are absent on
 * other systems and for other users' processes.
 */
public final class ProcessCpu {
    private static final Path PROC = Path.of("/proc");
    private static final double TICKS_PER_SECOND =
            100; // USER_HZ, fixed on every Linux that Java runs on
    private static final String LISTENING = "0A";

    private final List<Long> pids; // empty: unknown

    private ProcessCpu(List<Long> pids) {
        this.pids = pids;
    }

    public static ProcessCpu of(long pid) {
        return new ProcessCpu(List.of(pid));
    }

    /** The processes behind all these addresses. They are told apart by their ports, so equal ports leave them unknown. */
    static ProcessCpu listeningOn(List<InetSocketAddress> addresses) {
        List<Long> owners =
                addresses.stream()
                        .map(InetSocketAddress::getPort)
                        .distinct()
                        .flatMap(port -> ownerOfPort(port).stream().boxed())
                        .toList();
        return new ProcessCpu(
                owners.size() == addresses.size()
                        ? owners.stream().distinct().toList()
                        : List.of());
    }

    private static OptionalLong ownerOfPort(int port) {
        for (String table : List.of("net/tcp", "net/tcp6")) {
            try {
                for (String line : Files.readAllLines(PROC.resolve(table))) {
                    String[] columns = line.trim().split("\\s+");
                    if (columns.length > 9
                            && columns[3].equals(LISTENING)
                            && columns[1].endsWith(String.format(":%04X", port))) {
                        OptionalLong owner = ownerOfSocket(columns[9]);
                        if (owner.isPresent()) {
                            return owner;
                        }
                    }
                }
            } catch (IOException e) {
                // not Linux
            }
        }
        return OptionalLong.empty();
    }

    private static OptionalLong ownerOfSocket(String inode) throws IOException {
        String wanted = "socket:[" + inode + "]";
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROC, "[0-9]*")) {
            for (Path process : processes) {
                if (holds(process.resolve("fd"), wanted)) {
                    return OptionalLong.of(Long.parseLong(process.getFileName().toString()));
                }
            }
        }
        return OptionalLong.empty();
    }

    private static boolean holds(Path descriptors, String wanted) {
        try (DirectoryStream<Path> links = Files.newDirectoryStream(descriptors)) {
            for (Path link : links) {
                if (Files.readSymbolicLink(link).toString().equals(wanted)) {
                    return true;
                }
            }
        } catch (IOException | RuntimeException e) {
            // the process has ended or belongs to another user
        }
        return false;
    }

    /** User and system time so far. */
    public CpuReading read() {
        return pids.stream()
                .map(ProcessCpu::read)
                .reduce(CpuReading::plus)
                .orElse(CpuReading.UNKNOWN);
    }

    private static CpuReading read(long pid) {
        Path process = PROC.resolve(Long.toString(pid));
        try {
            String stat = Files.readString(process.resolve("stat"), ISO_8859_1);
            String[] columns = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
            long ticks = Long.parseLong(columns[11]) + Long.parseLong(columns[12]);
            return new CpuReading(ticks / TICKS_PER_SECOND, threadsOf(process));
        } catch (IOException | DirectoryIteratorException e) {
            return CpuReading.UNKNOWN;
        }
    }

    private static Map<String, ThreadTime> threadsOf(Path process) throws IOException {
        Map<String, ThreadTime> times = new HashMap<>();
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(process.resolve("task"))) {
            for (Path thread : threads) {
                try {
                    String name = Files.readString(thread.resolve("comm"), ISO_8859_1);
                    String[] nanos = Files.readString(thread.resolve("schedstat")).split(" ");
                    times.put(
                            thread.getFileName().toString(),
                            new ThreadTime(
                                    name.contains("Compiler"), // "C2 CompilerThre"
                                    Long.parseLong(nanos[0]),
                                    Long.parseLong(nanos[1])));
                } catch (IOException e) {
                    // the thread has ended, or this kernel keeps no such times
                }
            }
        }
        return Map.copyOf(times);
    }

    /** Resident anonymous memory in bytes. */
    OptionalLong anonymousBytes() {
        return statusBytes("RssAnon:");
    }

    /** All resident memory in bytes, including the pages of mapped files. */
    public OptionalLong residentBytes() {
        return statusBytes("VmRSS:");
    }

    private OptionalLong statusBytes(String label) {
        return pids.stream()
                .flatMapToLong(pid -> statusBytes(pid, label).stream())
                .reduce(Long::sum);
    }

    private static OptionalLong statusBytes(long pid, String label) {
        try {
            for (String line : Files.readAllLines(PROC.resolve(pid + "/status"))) {
                if (line.startsWith(label)) {
                    return OptionalLong.of(Long.parseLong(line.replaceAll("\\D", "")) * 1024);
                }
            }
        } catch (IOException e) {
            // the process has ended
        }
        return OptionalLong.empty();
    }
}
