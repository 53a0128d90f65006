package io.apogeemq.broker.replication;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loop;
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
 * <p>Threads: {@code ha-send} writes to the connection, {@code ha-reports} reads from it. Any
 * thread calls {@link #wake}, {@link #expire} and {@link #close}.
 */
final class ReplicaConnection implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ReplicaConnection.class);

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    /** How long a new confirmed offset waits for a message to travel with. */
    private static final long CONFIRM_NANOS = Duration.ofMillis(10).toNanos();

    private final Link link;
    private final MessageStore store;
    private final Tickets tickets;
    private final ReplicaGate gate;
    private final InSyncSet replicas;
    private final Supplier<List<String>> slaves;
    private final Clock clock;
    private final Consumer<ReplicaConnection> onClose;
    private final Loop reports;
    private final Loop sender;
    private final AtomicBoolean closed = new AtomicBoolean();

    // written by: reports, before the sender starts
    private boolean isOurs;
    private volatile BooleanSupplier mayStay = () -> true;
    private volatile InSyncSet.Replica replica;
    private long next; // then confined to the sender

    private final ByteBuffer received = ByteBuffer.allocate(1024); // confined to reports
    private ByteBuffer header; // confined to the sender
    private long sentConfirmed = -1; // the same
    private long lastSentNanos; // the same
    private volatile long sentEnd;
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
        this.onClose = onClose;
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

    /** The log has grown. */
    void wake() {
        sender.wake();
    }

    // ---- reports

    private long receive() throws IOException {
        if (link.read(received) < 0) {
            throw new EOFException("the replica closed the connection");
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
                store.replicaLog().knownConfirmed().advance(Math.min(end, confirmed()));
            }
        }
        received.compact();
        return 0;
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
        header =
                ByteBuffer.allocateDirect(
                        isOurs ? StreamFormat.HEADER_BYTES : StreamFormat.PEER_HEADER_BYTES);
        lastSentNanos = clock.nanoTime();
        replica = replicas.add(id, address, from);
        log.info("slave connected slave={} from={} isOurs={}", address, from, isOurs);
        sender.start();
    }

    // ---- log

    private long send() throws IOException {
        if (closed.get()) {
            throw new ClosedChannelException();
        }
        Optional<MappedSlice> slice = store.replicaLog().slice(next, StreamFormat.MAX_BODY_BYTES);
        long now = clock.nanoTime();
        if (slice.isPresent()) {
            try (MappedSlice bytes = slice.get()) {
                sentEnd = next + bytes.length(); // before the replica can report it
                write(bytes.length(), bytes.buffer());
                next = sentEnd;
            }
            lastSentNanos = now;
            return 0;
        }
        if (next < store.replicaLog().firstOffset()) {
            throw new IOException("it needs offset '" + next + "', which is deleted here");
        }
        boolean isNews = isOurs && confirmed() != sentConfirmed;
        long wait =
                lastSentNanos
                        + (isNews ? CONFIRM_NANOS : ReplicationConfig.HEARTBEAT.toNanos())
                        - now;
        if (wait > 0) { // looks for the confirmation, which saves a wake-up for each report
            return isOurs && sentConfirmed < next ? Math.min(wait, CONFIRM_NANOS) : wait;
        }
        write(0, NOTHING);
        lastSentNanos = now;
        return 0;
    }

    private long confirmed() {
        return store.hasUnconfirmedTail() ? 0 : store.confirmed().value();
    }

    private void write(int bytes, ByteBuffer body) throws IOException {
        header.clear();
        header.putLong(next).putInt(bytes);
        if (isOurs) {
            sentConfirmed = confirmed();
            header.putLong(sentConfirmed);
        }
        link.write(header.flip(), body);
    }

    // ---- end

    /** Closes the connection if the replica has lost its right, or has been silent for too long. */
    void expire() {
        if (!mayStay.getAsBoolean()) {
            end("it has proven no secret, and its address is no longer admitted");
        }
        // A slave of RocketMQ 4.x says nothing until its first heartbeat is due.
        Duration limit =
                isOurs || (replica == null && wasHeard)
                        ? ReplicationConfig.SILENCE
                        : ReplicationConfig.PEER_SILENCE;
        long silence = clock.nanoTime() - lastHeardNanos;
        if (silence > limit.toNanos()) {
            end("it has been silent for " + Duration.ofNanos(silence).toMillis() + " ms");
        }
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
    }
}
