package io.apogeemq.broker.replication;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.concurrent.OffsetWatermark;
import io.apogeemq.remoting.machine.Link;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.file.MappedSlice;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One replica that is connected to this master: gets the log, and reports how far it has got.
 *
 * <p>The log itself is the queue of what is still to be sent; its bytes go from the mapped file to
 * the socket.
 *
 * <p>Threads: {@code ha-send} writes to the connection, {@code ha-reports} reads from it. Where the link
 * allows it, a send wakes neither: its io thread writes the new records, reads the report, and keeps the
 * {@link ConfirmDeadline}. Io threads never wait for the two locks. Any thread calls {@link #wake}, {@link #expire} and {@link #close}.
 */
final class ReplicaConnection implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ReplicaConnection.class);

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    /** How often a standby that has everything gets what was confirmed since. */
    private static final long STANDBY_NANOS = Duration.ofMillis(20).toNanos();

    /** An io thread copies this much in about 0.1 ms. */
    private static final int MAX_BYTES_AT_ONCE = 256 << 10;

    private final Link link;
    private final MessageStore store;
    private final Tickets tickets;
    private final ReplicaGate gate;

    private final Supplier<List<String>> slaves;
    private final Clock clock;
    private final CopyPace pace; // confined to the sender
    private final Consumer<ReplicaConnection> onClose;
    private final ConfirmDeadline confirmDeadline; // guarded by sendLock
    private final ConfirmedNote confirmedNote = new ConfirmedNote();
    private final Loop reports;
    private final Loop sender;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final ReentrantLock sendLock = new ReentrantLock();
    private final ReentrantLock reportLock = new ReentrantLock();

    // written by: reports, before the sender starts
    private boolean isOurs;
    private volatile InSyncSet replicas;
    private volatile Standbys standby; // null: the replica is a slave
    private volatile BooleanSupplier mayStay = () -> true;
    private volatile InSyncSet.Replica replica;

    // written under sendLock, once the sender has started
    private long next; // of the next byte for the link; below sentEnd if a slice is only begun
    private long loadedEnd; // of the block that was read from the disk last
    private ByteBuffer header;
    private long sentConfirmed = -1;
    private long lastSentNanos;
    private long limit; // a standby gets the log up to there
    private long limitMillis; // all that was confirmed before lies below the limit; 0: not known
    private volatile boolean isAtEnd; // so what is unsent is new, and in the page cache
    private volatile long sentEnd;

    // confined to reports, then guarded by reportLock
    private final ByteBuffer received = ByteBuffer.allocate(1024);
    private volatile boolean isReadOnIoThread;
    private volatile long lastHeardNanos;
    private volatile boolean wasHeard;

    /** @param slaves addresses of the registered ones; may wait for the network */
    ReplicaConnection(
            Link link,
            MessageStore store,
            Tickets tickets,
            ReplicaGate gate,
            InSyncSet replicas,
            Supplier<List<String>> slaves,
            Machine machine,
            Consumer<ReplicaConnection> onClose) {
        this.link = link;
        this.store = store;
        this.tickets = tickets;
        this.gate = gate;
        this.replicas = replicas;
        this.slaves = slaves;
        this.clock = machine.clock();
        this.pace = new CopyPace(clock);
        this.onClose = onClose;
        this.confirmDeadline =
                new ConfirmDeadline(
                        replicas.isElected() ? ConfirmDeadline.ELECTED : ConfirmDeadline.CONFIGURED,
                        link,
                        clock,
                        this::confirmAtOnce);
        this.lastHeardNanos = clock.nanoTime();
        this.reports = machine.loop("ha-reports", this::receive, this::ended);
        this.sender = machine.loop("ha-send", this::send, this::ended);
    }

    void start() {
        reports.start();
    }

    /** Whether the peer has yet to say who it is. */
    boolean isStranger() {
        return replica == null;
    }

    // ---- reports

    private long receive() throws IOException {
        takeReports();
        // Greeting and admitting may wait for the network. What follows never does.
        if (replica != null && replica.isMember() && link.readOnIoThread(this::pollReports)) {
            isReadOnIoThread = true;
            reports.close();
        }
        return 0;
    }

    private void pollReports() {
        if (!reportLock.tryLock()) {
            return;
        }
        try {
            if (!closed.get()) {
                takeReports();
            }
        } catch (IOException | RuntimeException e) {
            ended(e);
        } finally {
            reportLock.unlock();
        }
    }

    private void takeReports() throws IOException {
        int count = link.read(received);
        if (count < 0) {
            throw new EOFException("the replica closed the connection");
        }
        if (count == 0) {
            return;
        }
        lastHeardNanos = clock.nanoTime();
        wasHeard = true;
        received.flip();
        if (replica == null) {
            greet();
        }
        if (replica != null && received.remaining() >= StreamFormat.REPORT_BYTES) {
            long end = 0;
            while (received.remaining() >= StreamFormat.REPORT_BYTES) {
                end = checked(received.getLong()); // the last one counts
            }
            if (!replica.isCurrent()) {
                throw new IOException("a slave with its id has connected again");
            }
            if (!replica.isMember() && isRegistered()) {
                replica.admit();
            }
            replica.reported(end);
            if (replica.isInSync() && replicas.areAwaited()) {
                noteConfirmed(end);
            }
        }
        received.compact();
    }

    /** If the slave was faster than this disk, no further report may come. */
    private void noteConfirmed(long reported) {
        if (store.persistedOffset() < reported) {
            store.confirmed().onReached(reported, confirmedNote);
        } else {
            confirmedNote.reached();
        }
    }

    private final class ConfirmedNote implements OffsetWatermark.Waiter {
        @Override
        public void reached() {
            store.replicaLog().knownConfirmed().advance(Math.min(replica.end(), confirmed()));
        }

        @Override
        public void failed(Throwable cause) {} // nothing more is confirmed
    }

    /**
     * RocketMQ's slaves come without a ticket. Their reports only count if name servers know a slave
     * on that machine; otherwise anybody could confirm messages.
     */
    private boolean isRegistered() {
        String host = hostOf(link.peer());
        return slaves.get().stream().anyMatch(address -> hostOf(address).equals(host));
    }

    private static String hostOf(String address) {
        return address.substring(0, address.lastIndexOf(':'));
    }

    private long checked(long reported) throws IOException {
        if (reported < 0 || reported > Math.max(sentEnd, replica.end())) {
            throw new IOException(
                    "it reports offset '"
                            + reported
                            + "', but the log was sent to '"
                            + sentEnd
                            + "'");
        }
        return reported;
    }

    /** Reads the first bytes, which tell who connects, and starts sending. */
    private void greet() throws IOException {
        if (received.remaining() < StreamFormat.REPORT_BYTES) {
            return;
        }
        long first = received.getLong(received.position());
        boolean hasProof = first == StreamFormat.GREETING_WITH_PROOF;
        if (hasProof || first == StreamFormat.GREETING) {
            if (received.remaining() < 2 * Long.BYTES + (hasProof ? TicketProof.BYTES : 0)) {
                return;
            }
            received.getLong();
            long ticket = received.getLong();
            if (hasProof) {
                byte[] proof = new byte[TicketProof.BYTES];
                received.get(proof);
                mayStay = gate.admit(link, ticket, proof);
            } else {
                mayStay = gate.admit(link);
            }
            Tickets.Attached attached = tickets.redeem(ticket);
            isOurs = true;
            if (attached.standby().isPresent()) {
                standby = attached.standby().get();
                replicas = standby.connected();
            }
            begin(attached.id(), attached.address(), attached.from());
        } else {
            received.getLong();
            mayStay = gate.admit(link);
            tickets.waive();
            begin(InSyncSet.UNKNOWN_ID, link.peer(), startForPeer(first));
        }
    }

    /**
     * Where RocketMQ's replicas begin: an empty one at the start of the log. RocketMQ's master sends
     * it only the last file, but it takes all.
     *
     * @throws IOException if there is nothing at the offset
     */
    private long startForPeer(long reported) throws IOException {
        long min = store.replicaLog().firstOffset();
        long end = store.offsets().max();
        if (reported == 0) {
            return min;
        }
        if (reported < min || reported > end) {
            throw new IOException(
                    "it asks for offset '"
                            + reported
                            + "' of a log from '"
                            + min
                            + "' to '"
                            + end
                            + "'");
        }
        return reported;
    }

    private void begin(long id, String address, long from) {
        next = from;
        sentEnd = from;
        header = ByteBuffer.allocateDirect(StreamFormat.STANDBY_HEADER_BYTES); // the longest
        header.limit(0);
        lastSentNanos = clock.nanoTime();
        replica = replicas.add(id, address, from);
        log.info("slave connected slave={} from={} isOurs={}", address, from, isOurs);
        sender.start();
    }

    // ---- log

    /** The log may have grown. Hot: sends a little without waiting, or wakes the sender. */
    void wake() {
        if (standby == null && sentEnd < store.replicaLog().writtenOffset() && !sendAtOnce()) {
            sender.wake();
        }
    }

    /**
     * Sends on the calling thread if a producer waits for this replica, and the replica has nothing to do.
     * What a busy replica still needs is left to the sender, which gathers it into fewer writes.
     *
     * @return whether the sender can sleep on
     */
    private boolean sendAtOnce() {
        if (!isAtEnd || replica.end() < sentEnd || !replicas.areAwaited() || !sendLock.tryLock()) {
            return false;
        }
        try {
            if (!isAtEnd || closed.get()) {
                return false;
            }
            sendSlice(false);
            isAtEnd = next == store.replicaLog().writtenOffset();
            return isAtEnd && (!isOurs || confirmDeadline.set());
        } catch (IOException e) {
            isAtEnd = false;
            return false; // the sender meets the same error, and ends the connection
        } finally {
            sendLock.unlock();
        }
    }

    /** Sends the confirmed offset without waiting. The sender does what this leaves undone. */
    private void confirmAtOnce() {
        boolean isDone = false;
        if (sendLock.tryLock()) {
            try {
                if (isAtEnd && !closed.get() && confirmed() != sentConfirmed) {
                    prepareHeader(0);
                    link.offer(header, NOTHING);
                    isAtEnd = !header.hasRemaining();
                }
                isDone = isAtEnd && (sentConfirmed >= next || confirmDeadline.isAhead());
            } catch (IOException e) {
                isAtEnd = false; // the sender meets the same error, and ends the connection
            } finally {
                sendLock.unlock();
            }
        }
        if (!isDone) {
            sender.wake();
        }
    }

    private long send() throws IOException {
        sendLock.lock();
        try {
            if (closed.get()) {
                throw new ClosedChannelException();
            }
            if (next == sentEnd && header.hasRemaining()) {
                link.write(header, NOTHING); // an io thread has begun it
            }
            isAtEnd = !sendSlice(true);
            return standby == null ? (isAtEnd ? sendNews() : 0) : pauseForStandby();
        } finally {
            sendLock.unlock();
        }
    }

    /** No send wakes this thread for a standby, so it looks by itself. */
    private long pauseForStandby() throws IOException {
        if (isAtEnd) {
            sendNews();
        }
        return next < limit ? 0 : STANDBY_NANOS;
    }

    /** Sends the rest of a slice that was begun, or the next one. Returns false if there is none. */
    private boolean sendSlice(boolean mayWait) throws IOException {
        int rest = (int) (sentEnd - next);
        int maxBytes = mayWait ? StreamFormat.MAX_BODY_BYTES : MAX_BYTES_AT_ONCE;
        if (mayWait && pace.pause(next, confirmed())) {
            maxBytes = CopyPace.PIECE_BYTES;
            loadedEnd = next < loadedEnd ? loadedEnd : store.loadBlock(next);
        }
        if (standby != null) { // what a failover could take back stays at this site
            limitMillis =
                    standby.isOnlyMaster() && !store.hasUnconfirmedTail() ? clock.millis() : 0;
            limit = confirmed();
            maxBytes = (int) Math.max(0, Math.min(maxBytes, limit - next));
            if (maxBytes == 0) {
                return false;
            }
        }
        Optional<MappedSlice> slice = store.replicaLog().slice(next, rest > 0 ? rest : maxBytes);
        if (slice.isEmpty()) {
            if (rest > 0 || next < store.replicaLog().firstOffset()) {
                throw new IOException("it needs offset '" + next + "', which is deleted here");
            }
            return false;
        }
        try (MappedSlice bytes = slice.get()) {
            if (rest == 0) {
                sentEnd = next + bytes.length(); // before the replica can report it
                prepareHeader(bytes.length());
            }
            ByteBuffer body = bytes.buffer();
            if (mayWait) {
                store.load(bytes);
                link.write(header, body);
            } else {
                link.offer(header, body);
            }
            next = sentEnd - body.remaining();
        }
        return true;
    }

    /** Sends a new confirmed offset or a heartbeat if one is due. Returns the time until the next look. */
    private long sendNews() throws IOException {
        boolean confirms = isOurs && !confirmDeadline.isAhead();
        boolean isNews = confirms && confirmed() != sentConfirmed;
        long wait =
                lastSentNanos
                        + (isNews ? confirmDeadline.nanos() : ReplicationConfig.HEARTBEAT.toNanos())
                        - clock.nanoTime();
        if (wait > 0) { // looks for the confirmation, which saves a wake-up for each report
            return confirms && sentConfirmed < next
                    ? Math.min(wait, confirmDeadline.nanos())
                    : wait;
        }
        prepareHeader(0);
        link.write(header, NOTHING);
        return 0;
    }

    private long confirmed() {
        return store.hasUnconfirmedTail() ? 0 : store.confirmed().value();
    }

    private void prepareHeader(int bytes) {
        header.clear();
        header.putLong(next).putInt(bytes);

        if (isOurs) {
            sentConfirmed = confirmed();
            header.putLong(sentConfirmed);
        }
        if (standby != null) {
            header.putLong(next + bytes >= limit ? limitMillis : 0);
        }
        header.flip();
        lastSentNanos = clock.nanoTime();
    }

    // ---- end

    /**
     * Closes the connection if the replica has lost its right, or has been silent for too long.
     *
     * @return the nanoseconds for which it may still be silent
     */
    long expire() {
        if (isReadOnIoThread) {
            pollReports(); // a stalled io thread must not make the replica look silent
        }
        if (!mayStay.getAsBoolean()) {
            end("it has proven no secret, and its address is no longer admitted");
        }
        // A slave of RocketMQ 4.x says nothing until its first heartbeat is due.
        Duration usual =
                isOurs || (replica == null && wasHeard)
                        ? replicas.silence()
                        : ReplicationConfig.PEER_SILENCE;
        long silence = clock.nanoTime() - lastHeardNanos;
        long left =
                (standby == null ? usual : ReplicationConfig.STANDBY_SILENCE).toNanos() - silence;
        if (left < 0) {
            end("it has been silent for " + Duration.ofNanos(silence).toMillis() + " ms");
        }
        return left < 0 ? Long.MAX_VALUE : left;
    }

    private void ended(Throwable cause) {
        end(
                cause instanceof IOException && cause.getMessage() != null
                        ? cause.getMessage()
                        : cause.toString());
    }

    /** Closes the connection without waiting for its threads. */
    void end(String why) {
        boolean isFirst = closed.compareAndSet(false, true);
        link.close(); // ends both threads
        sender.wake();
        if (replica != null) { // also after the first time: it may have been greeting then
            replicas.remove(replica, why);
        }
        if (isFirst) {
            log.info("slave disconnected peer={} why={}", link.peer(), why);
            onClose.accept(this);
        }
    }

    @Override
    public void close() {
        end("the broker is closing");
        sender.close();
        reports.close();
        for (ReentrantLock lock : List.of(sendLock, reportLock)) { // waits for the io threads
            lock.lock();
            lock.unlock();
        }
    }
}
