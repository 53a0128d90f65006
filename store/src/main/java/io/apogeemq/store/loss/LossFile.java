package io.apogeemq.store.loss;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.io.AtomicFile;
import io.apogeemq.common.io.Crc;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.loss.Loss.Cause;
import io.apogeemq.store.loss.Loss.State;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code losses}, which exists from the first loss on.
 *
 * <pre>
 * big-endian; a text is an int16 length and UTF-8
 *   int64  number of the newest loss
 *   int32  count of losses; each:
 *            int64 number, text cause, text state, int64 from, int64 to, int32 lastCrc, int64 foundMillis
 *            int32 count of topics; each: text topic, int64 messages
 *            int8  1 if these are all messages
 *   int32  CRC-32 of everything before
 * </pre>
 *
 * <p>Threads: any; changes are guarded by this. One thread at a time saves, without that lock.
 */
final class LossFile {
    private static final Logger log = LoggerFactory.getLogger(LossFile.class);
    private static final int MAX_CLOSED = 2000;

    private final AtomicFile file;
    private final Clock clock;
    private volatile List<Loss> losses = List.of();
    private volatile long lastNumber;
    private List<Loss> saved; // confined to whoever saves

    LossFile(StoreFiles files, StoreLayout layout, Clock clock) throws IOException {
        this.file = new AtomicFile(files, layout.lossesFile());
        this.clock = clock;
        try {
            Optional<byte[]> content = file.read(LossFile::isIntact);
            if (content.isPresent()) {
                parse(new DataInputStream(new ByteArrayInputStream(content.get())));
            }
            saved = losses;
        } catch (AccessDeniedException notDamaged) {
            throw notDamaged;
        } catch (IOException | IllegalArgumentException e) {
            log.error(
                    "the list of lost messages can't be read, check the disk file={}",
                    file.path(),
                    e);
            file.moveAway();
            add(Cause.DAMAGE, State.REPORTED, -1, -1, 0, new Tally(Map.of(), false));
        }
    }

    List<Loss> all() {
        return losses;
    }

    List<Loss> of(Cause cause) {
        return losses.stream().filter(it -> it.cause() == cause).toList();
    }

    synchronized void add(
            Cause cause, State state, long from, long to, int lastCrc, Tally messages) {
        long number = lastNumber + 1;
        lastNumber = number;
        var loss =
                new Loss(
                        number,
                        cause,
                        messages.isNothing() ? State.CLOSED : state,
                        from,
                        to,
                        lastCrc,
                        clock.millis(),
                        messages);
        List<Loss> next = new ArrayList<>(losses);
        List<Loss> closed = next.stream().filter(it -> it.state() == State.CLOSED).toList();
        if (closed.size() >= MAX_CLOSED) {
            next.remove(closed.get(0));
        }
        next.add(loss);
        losses = List.copyOf(next);
        if (loss.state() == State.REPORTED) {
            log.error(
                    "confirmed messages can't be read, see 'mqadmin doctor' cause={} from={} to={} messages={} allCounted={}",
                    cause,
                    from,
                    to,
                    messages.byTopic(),
                    messages.isComplete());
        }
    }

    synchronized void replace(Loss old, List<Loss> parts) {
        losses =
                losses.stream()
                        .flatMap(it -> it.equals(old) ? parts.stream() : Stream.of(it))
                        .toList();
    }

    void remove(Loss old) {
        replace(old, List.of());
    }

    /** Writes the file if something has changed. */
    void save() throws IOException {
        List<Loss> now = losses;
        if (!now.equals(saved)) {
            byte[] content = encode(now);
            file.replace(content);
            file.replace(content); // or the backup would lack the newest loss
            saved = now;
        }
    }

    /** For callers that have to go on. The next save tries again. */
    void trySave() {
        try {
            save();
        } catch (IOException e) {
            log.error(
                    "the list of lost messages can't be written, check the disk file={}",
                    file.path(),
                    e);
        }
    }

    private byte[] encode(List<Loss> all) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        out.writeLong(lastNumber);
        out.writeInt(all.size());
        for (Loss loss : all) {
            out.writeLong(loss.number());
            out.writeUTF(loss.cause().name());
            out.writeUTF(loss.state().name());
            out.writeLong(loss.from());
            out.writeLong(loss.to());
            out.writeInt(loss.lastCrc());
            out.writeLong(loss.foundMillis());
            out.writeInt(loss.messages().byTopic().size());
            for (var topic : loss.messages().byTopic().entrySet()) {
                out.writeUTF(topic.getKey());
                out.writeLong(topic.getValue());
            }
            out.writeBoolean(loss.messages().isComplete());
        }
        out.writeInt(Crc.of(bytes.toByteArray()));
        return bytes.toByteArray();
    }

    private void parse(DataInputStream in) throws IOException {
        lastNumber = in.readLong();
        List<Loss> all = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            all.add(
                    new Loss(
                            in.readLong(),
                            Cause.valueOf(in.readUTF()),
                            State.valueOf(in.readUTF()),
                            in.readLong(),
                            in.readLong(),
                            in.readInt(),
                            in.readLong(),
                            parseTally(in)));
        }
        losses = List.copyOf(all);
    }

    private static Tally parseTally(DataInputStream in) throws IOException {
        Map<String, Long> counts = new HashMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            counts.put(in.readUTF(), in.readLong());
        }
        return new Tally(counts, in.readBoolean());
    }

    private static boolean isIntact(byte[] content) {
        int end = content.length - Integer.BYTES;
        return end > 0 && ByteBuffer.wrap(content).getInt(end) == Crc.of(content, end);
    }
}
