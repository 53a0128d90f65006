package io.apogeemq.broker.replication;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.OffsetWatermark;
import io.apogeemq.remoting.machine.Link;
import io.apogeemq.store.MessageStore;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The replica's end of a replication stream: appends what the master sends, and reports how far the
 * log is persisted.
 *
 * <p>Threads: {@link #receive} is confined to one. Under SYNC_FLUSH the flush thread reports too,
 * guarded by {@code reportLock}.
 */
final class LogReceiver {
    private static final int BUFFER_BYTES = 256 << 10;

    /** While the disk takes one step of a copy, the next one arrives. */
    static final long STEP_BYTES = 4 << 20;

    /** A longer wait without reading would look like silence. */
    private static final Duration STEP_PATIENCE = Duration.ofMillis(100);

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final Link link;
    private final MessageStore store;
    private final boolean isMasterOurs;
    private final boolean isSynchronous;
    private final boolean isStandby;
    private final Clock clock;
    private final CopyPace pace;
    private final ByteBuffer received = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private final ReentrantLock reportLock = new ReentrantLock();
    private final ByteBuffer report = ByteBuffer.allocateDirect(2 * Long.BYTES); // under reportLock
    private long reportedNanos; // guarded by reportLock
    private long reportedEnd; // guarded by reportLock

    private long next; // offset of the next byte of the log
    private long confirmed; // by the master
    private int bodyLeft; // bytes until the next header
    private long appendedEnd; // whole records
    private long stepEnd; // of the last step of a copy
    private CompletableFuture<?> step =
            CompletableFuture.completedFuture(null); // its flush and dispatch
    private volatile long lastHeardNanos;
    private volatile long masterEnd;
    private long bodyMillis; // of the last header
    private volatile long completeMillis;

    /**
     * @param from offset from which the master sends its log
     * @param isSynchronous whether what the master confirms must not be lost
     * @param isStandby it gets only confirmed bytes, and its own slaves decide what is confirmed here
     */
    LogReceiver(
            Link link,
            MessageStore store,
            long from,
            boolean isMasterOurs,
            boolean isSynchronous,
            boolean isStandby,
            Clock clock) {
        this.isStandby = isStandby;
        this.isSynchronous = isSynchronous;
        this.link = link;
        this.store = store;
        this.next = from;
        this.appendedEnd = from;
        this.isMasterOurs = isMasterOurs;
        this.clock = clock;
        this.pace = new CopyPace(clock);
        this.lastHeardNanos = clock.nanoTime();
        this.reportedEnd = from;
        this.reportedNanos = lastHeardNanos;
    }

    /** Introduces the replica; with a proof, if it has credentials. */
    void greet(long ticket, Credentials own) throws IOException {
        ByteBuffer greeting = ByteBuffer.allocate(3 * Long.BYTES + TicketProof.BYTES);
        if (own.isPresent()) {
            greeting.putLong(StreamFormat.GREETING_WITH_PROOF).putLong(ticket);
            greeting.put(TicketProof.of(ticket, own.secretKey()));
        } else if (isMasterOurs) {
            greeting.putLong(StreamFormat.GREETING).putLong(ticket);
        } else {
            store.confirmUpTo(Long.MAX_VALUE); // it does not tell what others have
            if (next == 0) {
                skipFirstByte();
            }
        }
        greeting.putLong(next);
        link.write(greeting.flip(), NOTHING);
    }

    /**
     * RocketMQ's master sends only its last file to a replica that reports 0, but everything behind
     * the first byte to one that reports 1. That byte is the highest of a record's length: zero.
     */
    private void skipFirstByte() throws IOException {
        store.replicaLog().append(ByteBuffer.allocate(1));
        next = 1;
        reportedEnd = 1;
    }

    /** Waits for bytes of the master, and appends them. */
    void receive() throws IOException {
        if (link.read(received) < 0) {
            throw new EOFException("the master closed the connection");
        }
        lastHeardNanos = clock.nanoTime();
        received.flip();
        while (bodyLeft > 0 ? received.hasRemaining() : hasHeader()) {
            if (bodyLeft > 0) {
                takeBody();
            } else {
                takeHeader();
            }
            if (bodyLeft == 0 && bodyMillis > 0) {
                completeMillis = Math.min(bodyMillis, clock.millis()); // either may be ahead
            }
        }
        received.compact();
        boolean isFar = pace.pause(next, confirmed);
        if (isFar) {
            report(0); // each report takes time from an io thread of the master
        } else {
            reportProgress();
        }
        if (isSynchronous) {
            store.replicaLog().knownConfirmed().advance(Math.min(confirmed, appendedEnd));
        }
        if (isMasterOurs && !isStandby) {
            store.confirmUpTo(confirmed); // last: waking the dispatch would delay the report
        }
        if (isFar && appendedEnd - stepEnd >= STEP_BYTES) {
            awaitStep();
        }
    }

    /**
     * Keeps a copy to the pace of the disk and the dispatch. Gigabytes of dirty pages would block the writes of all brokers
     * on this machine, and a member with gigabytes to dispatch would take as long to become the master.
     */
    private void awaitStep() throws IOException {
        clock.awaitEnd(step, STEP_PATIENCE);
        if (step.isDone()) {
            report(Math.min(store.persistedOffset(), appendedEnd));
            stepEnd = appendedEnd;
            step =
                    isStandby // it dispatches what its own slaves have
                            ? store.flush()
                            : CompletableFuture.allOf(
                                    store.flush(), store.dispatched().reach(stepEnd));
        }
    }

    /** The end of the bytes that have come, with those of an incomplete record. */
    long receivedEnd() {
        return next;
    }

    private boolean hasHeader() {
        if (isStandby) {
            return received.remaining() >= StreamFormat.STANDBY_HEADER_BYTES;
        }
        return received.remaining()
                >= (isMasterOurs ? StreamFormat.HEADER_BYTES : StreamFormat.PEER_HEADER_BYTES);
    }

    private void takeHeader() throws IOException {
        long offset = received.getLong();
        int bytes = received.getInt();
        if (isMasterOurs) {
            confirmed = received.getLong();
        }
        if (isStandby) {
            bodyMillis = received.getLong();
            masterEnd = Math.max(masterEnd, confirmed);
        }
        if (bytes < 0 || bytes > 0 && offset != next) {
            throw new IOException(
                    "the master sent '"
                            + bytes
                            + "' bytes from offset '"
                            + offset
                            + "', expected offset '"
                            + next
                            + "'");
        }
        bodyLeft = bytes;
        masterEnd = Math.max(masterEnd, offset + bytes);
    }

    private void takeBody() throws IOException {
        int count = Math.min(bodyLeft, received.remaining());
        int limit = received.limit();
        received.limit(received.position() + count);
        appendedEnd = store.replicaLog().append(received);
        received.position(received.limit()).limit(limit);
        next += count;
        bodyLeft -= count;
    }

    private void reportProgress() throws IOException {
        if (store.persistedOffset() < appendedEnd) {
            store.flushed().onReached(appendedEnd, new Flushed(appendedEnd));
            report(store.persistedOffset());
        } else {
            report(appendedEnd);
        }
    }

    /** Reports the end of the log if it has moved, or as a sign of life. */
    private void report(long persisted) throws IOException {
        reportLock.lock();
        try {
            long now = clock.nanoTime();
            boolean isDue = now - reportedNanos >= ReplicationConfig.HEARTBEAT.toNanos() / 2;
            if (persisted > reportedEnd || isDue) {
                reportedEnd = Math.max(reportedEnd, persisted);
                reportedNanos = now;
                link.write(report.clear().putLong(reportedEnd).flip(), NOTHING);
            }
        } finally {
            reportLock.unlock();
        }
    }

    /** Reports on the flush thread. */
    private final class Flushed implements OffsetWatermark.Waiter {
        private final long end;

        Flushed(long end) {
            this.end = end;
        }

        @Override
        public void reached() {
            try {
                report(end);
            } catch (IOException e) {
                link.close(); // the receiving thread notices
            }
        }

        @Override
        public void failed(Throwable cause) {
            link.close(); // a replica that can't flush must not count as one
        }
    }

    /** Whether the master has shown no sign of life for too long. */
    boolean isSilent(Duration ofMembers) {
        return nanosUntilSilent(ofMembers) < 0;
    }

    long nanosUntilSilent(Duration ofMembers) {
        Duration limit = isMasterOurs ? ofMembers : ReplicationConfig.PEER_SILENCE;
        return (isStandby ? ReplicationConfig.STANDBY_SILENCE : limit).toNanos() - silenceNanos();
    }

    /** A standby has all that its master confirmed before this time; 0: not known. */
    long completeMillis() {
        return completeMillis;
    }

    /** Nanoseconds since the master was last heard. */
    long silenceNanos() {
        return clock.nanoTime() - lastHeardNanos;
    }

    /** End of the master's log, as far as it is known. */
    long masterEnd() {
        return masterEnd;
    }
}
