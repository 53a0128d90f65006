package io.apogeemq.broker.relay;

import io.apogeemq.broker.failover.Master;
import io.apogeemq.broker.failover.RoleKeeper;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Futures;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.PassedOn;
import io.apogeemq.remoting.code.Reason;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.transport.Connection;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The requests that are on their way to the master. They outlast a change of this broker's role.
 *
 * <p>Threads: any.
 */
public final class Relay implements AutoCloseable {
    /** How long the ports stay open for requests that are on their way. */
    private static final Duration DRAIN_TIME = Duration.ofSeconds(1);

    /** A master that has resigned may withdraw that, so it is asked again after this time. */
    private static final Duration RESIGNED_TIME = Duration.ofSeconds(1);

    /** No election is in sight after this time, so a wait would only keep producers from the other sets. */
    private static final Duration ELECTION_TIME = Duration.ofSeconds(5);

    private record Resigned(Master master, long heardNanos) {}

    private final RoleKeeper keeper;
    private final Machine machine;
    private final Clock clock;
    private final ConnectionUses uses = new ConnectionUses();
    private final HeldRequests held = new HeldRequests();

    // Apart, so that consumers can be dismissed while the sends go on.
    private final Map<Connection, Line> sending = new ConcurrentHashMap<>();
    private final Map<Connection, Line> consuming = new ConcurrentHashMap<>();

    private volatile Resigned resigned; // null: none has said so; written by: io threads

    // written by: role
    private volatile RelayFeature current; // before the ports open
    private volatile long handedOverNanos;
    private volatile boolean isDraining;

    public Relay(RoleKeeper keeper, Machine machine) {
        this.keeper = keeper;
        this.machine = machine;
        this.clock = machine.clock();
        this.handedOverNanos = clock.nanoTime() - Line.LONG_PATIENCE.toNanos();
    }

    RoleKeeper keeper() {
        return keeper;
    }

    Clock clock() {
        return clock;
    }

    Caller clientFor(Connection client) {
        return machine.clientFor(client);
    }

    ConnectionUses uses() {
        return uses;
    }

    HeldRequests held() {
        return held;
    }

    /** Whether producers or consumers are connected that go by their routes. */
    public boolean hasClients() {
        return uses.hasClients();
    }

    RelayFeature current() {
        return current;
    }

    void begin(RelayFeature role) {
        if (current != null && current.hasResigned()) {
            handedOverNanos = clock.nanoTime();
        }
        current = role;
        isDraining = false;
    }

    /** Whether this broker has just resigned, so that its successor may not be ready yet. */
    boolean isHandingOver() {
        return current.hasResigned()
                || clock.nanoTime() - handedOverNanos < Line.LONG_PATIENCE.toNanos();
    }

    void noteResigned(Master master) {
        resigned = new Resigned(master, clock.nanoTime());
    }

    /** Whether this broker or its master has just resigned. */
    boolean expectsSuccessor() {
        return isHandingOver() || resignedOrNull() != null;
    }

    /** None that has resigned: it may close its ports, and leave the outcome of a request unknown. */
    Optional<Master> master() {
        return keeper.master().filter(it -> !it.equals(resignedOrNull()));
    }

    private Master resignedOrNull() {
        Resigned last = resigned;
        return last != null && clock.nanoTime() - last.heardNanos() < RESIGNED_TIME.toNanos()
                ? last.master()
                : null;
    }

    /** Answers a request that is not passed on, since its sender looks for the master itself. */
    void turnAway(Reply reply) {
        Reason reason = isHandingOver() ? Reason.HANDING_OVER : Reason.SLAVE;
        reply.fail(reason.refusal("only its master takes this request"));
    }

    /** Whether a request would overtake others if it were handled now. On its io thread. Hot. */
    boolean isBusyWith(Connection connection) {
        return isBusy(sending.get(connection)) || isBusy(consuming.get(connection));
    }

    private static boolean isBusy(Line lineOrNull) {
        return lineOrNull != null && lineOrNull.isBusy();
    }

    /** On the io thread of the request. */
    void pass(RemotingCommand request, Reply reply) {
        var passed = new Passed(request, reply, clock.nanoTime());
        if (isDraining && passed.isLongPoll()) { // after an empty answer it would be back at once
            passed.fail(PassedOn.notTaken("this broker closes its ports"));
            return;
        }
        if (passed.isSend() && !passed.isOneWay() && keeper.lacksMasterFor(ELECTION_TIME)) {
            passed.fail(PassedOn.notTaken("none has been elected, see 'mqadmin doctor'"));
            return;
        }
        int code = request.code();
        boolean sends = RequestCode.carriesMessages(code) || code == RequestCode.END_TRANSACTION;
        (sends ? sending : consuming)
                .computeIfAbsent(reply.connection(), it -> new Line(this, it))
                .add(passed);
    }

    /** The master must learn that the client has left, or its pops would take messages. On its io thread. */
    void disconnected(Connection connection) {
        Stream.of(sending, consuming)
                .flatMap(lines -> Stream.ofNullable(lines.get(connection)))
                .forEach(Line::review);
    }

    void forget(Connection connection, Line empty) {
        sending.remove(connection, empty);
        consuming.remove(connection, empty);
    }

    /**
     * Answers all requests, and closes the connections to the master. Call before the ports close:
     * clients sit out the timeout of an unanswered pop, even if its connection closes.
     */
    public void drain() {
        drain(Stream.concat(sending.values().stream(), consuming.values().stream()), DRAIN_TIME);
    }

    /** The same before only the connections of consumers close. The next role must not wait for that. */
    void dismissConsumers() {
        drain(consuming.values().stream(), Duration.ZERO);
    }

    private void drain(Stream<Line> lines, Duration patience) {
        isDraining = true;
        clock.awaitEnd(
                Futures.allOf(lines.map(it -> it.drain(patience))), patience.plus(DRAIN_TIME));
    }

    @Override
    public void close() {
        held.release(RelayFeature::refuseBetweenRoles);
        drain();
    }
}
