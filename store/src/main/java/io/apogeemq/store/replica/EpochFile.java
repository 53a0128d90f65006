package io.apogeemq.store.replica;

import io.apogeemq.common.io.AtomicFile;
import io.apogeemq.common.io.Crc;
import io.apogeemq.common.io.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The epochs of a log: which master's term begins at which physical offset. In RocketMQ's format,
 * file {@code epochFileCheckpoint}:
 *
 * <pre>
 * number of entries
 * CRC-32 of the lines below with their line ends, masked with 0x7FFFFFFF; 0: not checked
 * epoch-startOffset                                                          one line each
 * </pre>
 *
 * <p>Both numbers grow from entry to entry. With more than {@link #MAX_ENTRIES} the oldest is
 * forgotten.
 *
 * <p>Threads: confined to one at a time.
 */
public final class EpochFile {

    public static final int MAX_ENTRIES = 1000;

    private static final int HEADER_LINES = 2;

    /** A master's term. */
    public record Epoch(int number, long startOffset) {}

    private final AtomicFile file;
    private List<Epoch> epochs;

    /** Reads the file; no epochs if there is none. */
    public EpochFile(DurableFiles files, Path path) throws IOException {
        this.file = new AtomicFile(files, path);
        this.epochs =
                file.read(content -> parse(content).isPresent())
                        .flatMap(EpochFile::parse)
                        .orElse(List.of());
    }

    /** All epochs, oldest first. */
    public List<Epoch> epochs() {
        return epochs;
    }

    /**
     * Adds an epoch, durably. It replaces an earlier attempt with its number, and those that don't begin before it.
     *
     * @throws IllegalArgumentException if a later epoch has written a part of the log
     */
    public void add(Epoch next) throws IOException {
        List<Epoch> all = new ArrayList<>(epochs);
        all.removeIf(it -> it.number() == next.number() || it.startOffset() >= next.startOffset());
        if (all.stream().anyMatch(it -> it.number() > next.number())) {
            throw new IllegalArgumentException(
                    "epoch '"
                            + next.number()
                            + "' can't follow epoch '"
                            + all.get(all.size() - 1).number()
                            + "' of the log");
        }
        all.add(next);
        replace(all.subList(Math.max(0, all.size() - MAX_ENTRIES), all.size()));
    }

    /** Replaces all epochs, durably. */
    public void replace(List<Epoch> all) throws IOException {
        StringBuilder lines = new StringBuilder();
        for (Epoch epoch : all) {
            lines.append(epoch.number()).append('-').append(epoch.startOffset()).append('\n');
        }
        String text = all.size() + "\n" + crcOf(lines.toString()) + "\n" + lines;
        file.replace(text.getBytes(StandardCharsets.US_ASCII));
        epochs = List.copyOf(all);
    }

    private static Optional<List<Epoch>> parse(byte[] content) {
        String text = new String(content, StandardCharsets.US_ASCII);
        String[] lines = text.split("\n", -1);
        try {
            int count = Integer.parseInt(lines[0].trim());
            long crc = Long.parseLong(lines[1].trim());
            if (count < 0 || count > lines.length - HEADER_LINES) {
                return Optional.empty();
            }
            List<Epoch> all = new ArrayList<>();
            StringBuilder checked = new StringBuilder();
            for (String line : List.of(lines).subList(HEADER_LINES, HEADER_LINES + count)) {
                int dash = line.indexOf('-');
                all.add(
                        new Epoch(
                                Integer.parseInt(line.substring(0, dash)),
                                Long.parseLong(line.substring(dash + 1).trim())));
                checked.append(line).append('\n');
            }
            return crc == 0 || crc == crcOf(checked.toString())
                    ? Optional.of(List.copyOf(all))
                    : Optional.empty();
        } catch (NumberFormatException | IndexOutOfBoundsException damaged) {
            return Optional.empty();
        }
    }

    private static long crcOf(String lines) {
        return Crc.of(lines.getBytes(StandardCharsets.US_ASCII)) & 0x7FFFFFFF;
    }
}
