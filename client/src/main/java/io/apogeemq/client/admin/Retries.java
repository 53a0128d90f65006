package io.apogeemq.client.admin;

import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.code.Reason;
import io.apogeemq.remoting.code.Remarks;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.transport.RemotingException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Repeats a tool's requests while a server is overloaded or the lead of a replica set moves, as far as their {@link RequestKind} allows.
 *
 * <p>Threads: safe for any thread but io threads. Errors: the last failure, when the time is over.
 */
final class Retries {
    private static final long FIRST_PAUSE_MILLIS = 100;
    private static final long LONGEST_PAUSE_MILLIS = 1000;

    /** The slaves of a new master connect within this time. Later they are down. */
    private static final Duration TIME_FOR_SLAVES = Duration.ofSeconds(3);

    private record Lead(BrokerNode master, boolean hasSlaves) {}

    private final Duration patience;
    private final Consumer<String> notices;
    private final Clock clock;
    private final Supplier<List<BrokerNode>> registered;
    private final Set<String> givenUp =
            ConcurrentHashMap.newKeySet(); // not waited for until they answer
    private volatile Map<String, Lead> leads = Map.of(); // by the address that callers know

    Retries(
            Duration patience,
            Consumer<String> notices,
            Clock clock,
            Supplier<List<BrokerNode>> registered) {
        this.patience = patience;
        this.notices = notices;
        this.clock = clock;
        this.registered = registered;
    }

    void follow(List<BrokerNode> brokers) {
        Map<String, Lead> next = new ConcurrentHashMap<>();
        for (BrokerNode master : brokers.stream().filter(BrokerNode::isMaster).toList()) {
            boolean hasSlaves =
                    brokers.stream()
                            .anyMatch(
                                    it ->
                                            !it.isMaster()
                                                    && it.brokerName().equals(master.brokerName()));
            next.put(master.address(), new Lead(master, hasSlaves));
        }
        leads = next;
        givenUp.removeAll(next.keySet());
    }

    /** @param request sends it to the address that it gets */
    Answer ask(String what, String address, int code, Function<String, Answer> request) {
        return new Attempts(address, RequestKind.of(code)).run(what, request);
    }

    /** Those of one request. Threads: confined to its caller. */
    private final class Attempts {
        private final String address;
        private final RequestKind kind;
        private final Map<String, Lead> followed = leads;
        private final long beganNanos = clock.nanoTime();
        private Lead lead; // null: the request stays with its server
        private Duration allowed = Duration.ZERO;
        private boolean mayBeDone;

        Attempts(String address, RequestKind kind) {
            this.address = address;
            this.kind = kind;
            this.lead = kind.isShared() ? followed.get(address) : null;
        }

        Answer run(String what, Function<String, Answer> request) {
            for (long pause = FIRST_PAUSE_MILLIS;
                    ;
                    pause = Math.min(2 * pause, LONGEST_PAUSE_MILLIS)) {
                try {
                    Answer answer = request.apply(lead == null ? address : lead.master.address());
                    givenUp.remove(address);
                    return answer;
                } catch (BrokerRefusedException e) {
                    if (!waitsAfter(e, timeFor(e))) {
                        throw mayBeDone && kind == RequestKind.SHARED_SETTING
                                ? new BrokerRefusedException(
                                        what + " may have taken effect, but its repetition",
                                        e.address(),
                                        e.code(),
                                        e.remark())
                                : e;
                    }
                    mayBeDone |= Remarks.isUnconfirmed(e.remark());
                } catch (ServerUnreachableException e) {
                    if (!waitsAfter(e, isWorthRepeating(e.getCause()) ? patience : Duration.ZERO)) {
                        throw e;
                    }
                    mayBeDone |= !RemotingException.isUnsent(e.getCause());
                }
                clock.awaitEnd(new CompletableFuture<>(), Duration.ofMillis(pause));
                if (lead != null) {
                    findMaster();
                }
            }
        }

        private Duration timeFor(BrokerRefusedException refusal) {
            String remark = refusal.remark();
            if (lead != null && lead.hasSlaves && Reason.TOO_FEW_REPLICAS.begins(remark)) {
                return TIME_FOR_SLAVES;
            }
            boolean passes =
                    switch (refusal.code()) {
                        case ResponseCode.SYSTEM_BUSY ->
                                Remarks.isOverload(remark) || kind == RequestKind.SHARED_SETTING;
                        case ResponseCode.SERVICE_NOT_AVAILABLE ->
                                Reason.CHANGING_ROLE.begins(remark)
                                        || (lead != null && Remarks.isAboutRole(remark));
                        case ResponseCode.GO_AWAY -> lead != null && lead.hasSlaves;
                        case ResponseCode.SYSTEM_ERROR ->
                                lead != null
                                        && kind.isRepeatable()
                                        && Remarks.isUnconfirmed(remark);
                        default -> false;
                    };
            return passes ? patience : Duration.ZERO;
        }

        private boolean isWorthRepeating(Throwable silence) {
            if (RemotingException.isUnsent(silence)) {
                return lead != null && lead.hasSlaves;
            }
            // A broker closes the connections of tools when its role changes.
            return kind.isRepeatable()
                    && (lead != null
                            || (silence instanceof RemotingException.Closed && !mayBeDone));
        }

        private boolean waitsAfter(ClientException failure, Duration time) {
            if (time.isZero()
                    || givenUp.contains(address)
                    || Thread.currentThread().isInterrupted()) {
                return false;
            }
            if (time.compareTo(allowed) > 0) {
                allowed = time;
                if (lead != null || failure instanceof BrokerRefusedException) {
                    notices.accept(
                            "Waiting up to " + time.toSeconds() + " s: " + failure.getMessage());
                }
            }
            if (clock.nanoTime() - beganNanos >= allowed.toNanos()) {
                givenUp.add(address);
                return false;
            }
            return true;
        }

        private void findMaster() {
            try {
                for (BrokerNode broker : registered.get()) {
                    if (broker.isMaster()
                            && broker.cluster().equals(lead.master.cluster())
                            && broker.brokerName().equals(lead.master.brokerName())
                            && !broker.equals(lead.master)) {
                        lead = new Lead(broker, true);
                        followed.put(address, lead);
                        notices.accept(
                                "The master of "
                                        + broker.brokerName()
                                        + " is now "
                                        + broker.address()
                                        + ".");
                    }
                }
            } catch (ClientException e) {
                // The next attempt asks the NameServers again.
            }
        }
    }
}
