package io.apogeemq.store.repair;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** Another copy of a log, which may be damaged, shorter, or of another history. Confined to one thread. */
public interface LogCopy {

    /**
     * Unverified bytes of the copy.
     *
     * @param bytes from position 0 on; none if the copy lacks the offset
     * @param sameBelow both logs have confirmed the same history below this offset; 0 if that is not known
     */
    record Part(ByteBuffer bytes, long sameBelow) {
        public static Part of(byte[] bytes) {
            return new Part(ByteBuffer.wrap(bytes), 0);
        }
    }

    /** For the log. */
    String name();

    /**
     * Reads from a physical offset on, within one log file. It may return fewer bytes than wanted, or more.
     *
     * @throws IOException if the copy does not answer, so that it may still have the bytes
     */
    Part read(long from, int wantedBytes) throws IOException;

    default ByteBuffer bytes(long from, int wantedBytes) throws IOException {
        return read(from, wantedBytes).bytes();
    }

    /** Further copies that this one has named in its answers. */
    default List<LogCopy> neighbours() {
        return List.of();
    }
}
