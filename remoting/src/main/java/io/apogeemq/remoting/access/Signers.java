package io.apogeemq.remoting.access;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.IpAddress;
import io.apogeemq.remoting.access.PasswordTurns.Lane;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Who has signed correctly on one connection, and which of its requests wait for {@link PasswordTurns}.
 * A request with a secret that the connection has proven is no guess, so it never waits. This grants no
 * right: every signature is still verified against the current users.
 *
 * <p>A connection has one place in a lane, however many requests it sends.
 *
 * <p>Threads: confined to the connection's io thread.
 */
public final class Signers {
    /** At ten turns a second, the last of them is answered within a client's usual timeout. */
    static final int MAX_WAITING = 16;

    /** Beyond that, each connection can still have one. */
    private static final int MAX_WAITING_IN_ALL = 4096;

    private static final int MAX_PROVEN = 32;

    /** The signature may not be checked yet. */
    @SuppressWarnings("serial") // never leaves the io thread
    public final class NotYet extends RuntimeException {
        private final Lane lane;

        private NotYet(Lane lane) {
            super(
                    "too many wrong passwords came from this address, so the signature was not checked; try again",
                    null,
                    false,
                    false);
            this.lane = lane;
        }

        /** Runs the next try in its turn; false if too many wait. */
        public boolean tryHold(Runnable retry) {
            return hold(lane, retry);
        }
    }

    private record Place(CompletableFuture<Runnable> turn, List<Runnable> retries) {}

    private final IpAddress address;
    private final Supplier<Credentials> shownInProcess;
    private final Executor ioThread;
    private final AtomicInteger waitingInAll;
    private final List<Sender> proven = new ArrayList<>(); // the oldest first
    private final Map<Lane, Place> places = new HashMap<>();
    private int waiting;
    private Lane unusedTurn;
    private long misses;

    /** @param waitingInAll shared by all connections of a server */
    public Signers(
            InetAddress peer,
            Supplier<Credentials> shownInProcess,
            Executor ioThread,
            AtomicInteger waitingInAll) {
        this.shownInProcess = shownInProcess;
        this.address = IpAddress.of(peer);
        this.ioThread = ioThread;
        this.waitingInAll = waitingInAll;
    }

    IpAddress address() {
        return address;
    }

    /** None unless the peer is in this process. */
    Credentials shownInProcess() {
        return shownInProcess.get();
    }

    /** Returns the signer, which may be null. Hot: allocates nothing. */
    Sender noted(Sender signer) {
        if (signer != null && signer.secret() != null && !isProven(signer)) {
            // Each term reads the users anew, and the connection may outlast many.
            proven.removeIf(
                    it ->
                            it.name().equals(signer.name())
                                    && it.address().equals(signer.address())
                                    && it.secret().equals(signer.secret()));
            if (proven.size() == MAX_PROVEN) {
                proven.remove(0);
            }
            proven.add(signer);
        }
        return signer;
    }

    @SuppressWarnings("ReferenceEquality") // a secret is the same object until the users change
    private boolean isProven(Sender signer) {
        for (int i = proven.size() - 1; i >= 0; i--) {
            Sender known = proven.get(i);
            if (known.secret() == signer.secret() && known.address().equals(signer.address())) {
                return true;
            }
        }
        return false;
    }

    void missed() {
        misses++;
    }

    /** @throws NotYet unless it is this connection's turn, or the request has a proven secret */
    void requireTurn(Lane lane, String name, IpAddress from, Predicate<String> isSignedWith) {
        Predicate<Sender> isClaimed = it -> it.name().equals(name) && it.address().equals(from);
        if (proven.stream()
                .filter(isClaimed)
                .anyMatch(it -> isSignedWith.test(it.secret().reveal()))) {
            return;
        }
        // Behind a load balancer, a stranger can share the gateway's connection with the real
        // client.
        proven.removeIf(isClaimed.and(Sender::isForwarded));
        if (!lane.equals(unusedTurn)) {
            throw new NotYet(lane);
        }
        unusedTurn = null;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // fails only when the connection has closed
    private boolean hold(Lane lane, Runnable retry) {
        if (waiting >= (waitingInAll.get() < MAX_WAITING_IN_ALL ? MAX_WAITING : 1)) {
            return false;
        }
        count(1);
        Place place = places.get(lane);
        if (place == null) {
            place = new Place(lane.awaitTurn(misses > 0), new ArrayList<>());
            places.put(lane, place);
            place.turn().thenAcceptAsync(endTurn -> takeTurn(lane, endTurn), ioThread);
        }
        place.retries().add(retry);
        return true;
    }

    /** The first request uses the turn. The others pass if it has proven their secret, or else wait again. */
    private void takeTurn(Lane lane, Runnable endTurn) {
        unusedTurn = lane;
        long before = misses;
        retry(lane);
        unusedTurn = null;
        if (misses == before) {
            endTurn.run();
        }
    }

    /** Leaves all lanes. The retries run, to free their requests. */
    public void close() {
        List.copyOf(places.keySet()).forEach(this::retry);
    }

    private void retry(Lane lane) {
        Place place = places.remove(lane);
        if (place != null) {
            place.turn().cancel(false);
            count(-place.retries().size());
            place.retries().forEach(Runnable::run);
        }
    }

    private void count(int more) {
        waiting += more;
        waitingInAll.addAndGet(more);
    }
}
