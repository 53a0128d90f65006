package io.apogeemq.grpc.receive;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import apache.rocketmq.v2.Code;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.grpc.call.Call;
import io.apogeemq.grpc.call.Client;
import io.apogeemq.grpc.call.Watches;
import io.apogeemq.grpc.cluster.Route;
import io.apogeemq.grpc.cluster.Target;
import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.grpc.status.Statuses;
import io.apogeemq.remoting.client.PassedOn;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;

/**
 * Looks for the messages of one receive at all masters of a topic. They are popped one at a time and without waiting, so
 * only one leases messages. At a master that has none, a notification waits, which takes nothing.
 *
 * <p>A master that is down or refuses is left out. One that is slow is passed over, and if its answer is no longer
 * needed, its messages go back without counting as an attempt.
 *
 * <p>Threads: confined to the io thread of the call.
 */
final class Search {
    enum Outcome {
        /** The messages are taken, or the wait is over. */
        DONE,
        /** No master lets the group read. */
        REFUSED
    }

    /** How long a pop keeps the other masters waiting. */
    private static final long PATIENCE_MILLIS = 500;

    /** A short wait is extended by this for a slow pop. Otherwise a slow master could never deliver. */
    private static final long OVERTIME_MILLIS = 5000;

    /** For so long the messages of a late answer are still given back. */
    private static final Duration LATEST_ANSWER = Duration.ofMinutes(2);

    private static final long ROUTE_MILLIS = 500;

    /** A master may announce messages that the pop then does not get, so each round pauses longer. */
    private static final long PAUSE_STEP_MILLIS = 5;

    private static final long MAX_PAUSE_MILLIS = 100;

    private final Call call;
    private final Pop pop;
    private final SubscriptionGroupConfig group;
    private final BiConsumer<Target, RemotingCommand> take;
    private final Watches watches;
    private final CompletableFuture<Outcome> result = new CompletableFuture<>();

    private final Map<String, Master> masters = new HashMap<>(); // by address; not the failed ones
    private final Set<String> refusing = new HashSet<>(); // names
    private final Deque<Master> due = new ArrayDeque<>();
    private Route route;
    private Future<?> timer;
    private Master awaited; // whose pop keeps the others waiting; null if none does
    private int openPops;
    private boolean isAnyEmpty;
    private Refusal whyNone;

    /** @param take gets the one answer with messages */
    Search(
            Call call,
            Pop pop,
            SubscriptionGroupConfig group,
            BiConsumer<Target, RemotingCommand> take) {
        this.call = call;
        this.pop = pop;
        this.group = group;
        this.take = take;
        this.watches = call.client().watches();
    }

    CompletableFuture<Outcome> start(Route first) {
        result.whenComplete(
                (outcome, failure) -> {
                    timer.cancel(false);
                    masters.values().forEach(it -> watches.remove(it.key, it));
                });
        follow(first);
        return result;
    }

    /** The master that the SDK has named comes first. It names each in turn, so a backlog at one starves no other. */
    private void follow(Route latest) {
        route = latest;
        for (Route.Holder holder : latest.offered()) {
            String address = holder.master().orElse(null);
            if (address != null
                    && holder.readQueues() > 0
                    && !masters.containsKey(address)
                    && !watches.isSilent(address)) {
                var master = new Master(new Target(holder.name(), address, Target.NO_QUEUE));
                masters.put(address, master);
                if (holder.name().equals(pop.brokerName())) {
                    due.addFirst(master);
                } else {
                    due.addLast(master);
                }
            }
        }
        long left = millisLeft();
        long pause = left > 0 ? Math.min(left, ROUTE_MILLIS) : MAX_PAUSE_MILLIS;
        timer = call.ioThread().schedule(this::tick, pause, MILLISECONDS);
        advance();
    }

    /** Never waits for a name server, which may have failed together with a master. */
    private void tick() {
        String topic = pop.topic().getName();
        if (masters.size() < route.holders().size()) {
            call.freshRoute(topic);
        }
        follow(call.route(topic).exceptionally(silent -> route).getNow(route));
    }

    private void advance() {
        if (result.isDone() || awaited != null) {
            return;
        }
        if (call.isOver()) {
            result.complete(Outcome.DONE);
        } else if (!due.isEmpty()) {
            due.remove().pop();
        } else if (openPops == 0 && isRefusedByAll()) {
            result.complete(Outcome.REFUSED);
        } else if (millisLeft() <= 0 && isAnyEmpty) {
            result.complete(Outcome.DONE);
        } else if (millisLeft() <= 0) {
            result.completeExceptionally(
                    whyNone != null
                            ? whyNone
                            : new Refusal(
                                    Code.PROXY_TIMEOUT,
                                    "no master of topic '"
                                            + pop.topic().getName()
                                            + "' answers: see 'mqadmin clusterList'"));
        }
    }

    private boolean isRefusedByAll() {
        for (Route.Holder holder : route.holders()) {
            if (holder.readQueues() > 0 && !refusing.contains(holder.name())) {
                return false;
            }
        }
        return true;
    }

    /** While no master has answered, the call is held like any other. */
    private long millisLeft() {
        long ofCall = call.millisLeft() - Pop.MARGIN_MILLIS;
        long ofWait = pop.waitLeftMillis();
        return isAnyEmpty || ofWait > 0
                ? Math.min(ofCall, ofWait + (openPops > 0 ? OVERTIME_MILLIS : 0))
                : ofCall;
    }

    /** It is due, popped or watched, and runs when its notification has ended. */
    private final class Master implements Runnable {
        private final Target target;
        private final Watches.Key key;
        private int rounds;

        Master(Target target) {
            this.target = target;
            this.key =
                    new Watches.Key(
                            new Client.Lender(target.address(), pop.group(), pop.topic().getName()),
                            pop.filter().expressionType(),
                            pop.filter().subString(),
                            group.consumeMessageOrderly());
        }

        void pop() {
            awaited = this;
            openPops++;
            CompletableFuture<Void> answered =
                    call.aside(LATEST_ANSWER)
                            .ask(target.address(), pop.request(group, 0, 0), this::read);
            Future<?> patience =
                    call.ioThread()
                            .schedule(
                                    () -> {
                                        watches.markSilent(target.address(), answered);
                                        letOthersGo();
                                    },
                                    PATIENCE_MILLIS,
                                    MILLISECONDS);
            call.keepMemoryFor(answered)
                    .whenComplete(
                            (done, failure) -> {
                                patience.cancel(false);
                                openPops--;
                                if (failure != null) {
                                    whyNone = Statuses.refusal(failure);
                                    masters.remove(target.address());
                                }
                                letOthersGo();
                            });
        }

        private void letOthersGo() {
            if (awaited == this) {
                awaited = null;
            }
            advance();
        }

        /** Throws if the master should be asked again later. */
        private Void read(RemotingCommand answer) {
            if (answer.code() == ResponseCode.SUCCESS) {
                found(answer);
            } else if (Pop.isEmpty(answer)) {
                isAnyEmpty = true;
                long pause = Math.min(MAX_PAUSE_MILLIS, PAUSE_STEP_MILLIS * rounds++);
                call.ioThread().schedule(this::watch, pause, MILLISECONDS);
            } else if (answer.code() == ResponseCode.SERVICE_NOT_AVAILABLE
                    || PassedOn.isTurnedAway(answer)) {
                throw Statuses.refusal(answer);
            } else if (target.brokerName().equals(pop.brokerName())
                    && (Statuses.isFromAccessControl(answer)
                            || answer.code() == ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST)) {
                // Otherwise nobody would learn that this master never delivers.
                result.completeExceptionally(Statuses.refusal(answer));
            } else {
                whyNone = Statuses.refusal(answer);
                refusing.add(target.brokerName());
            }
            return null;
        }

        private void found(RemotingCommand answer) {
            if (result.isDone()) {
                Leases leases = Leases.aside(call, pop);
                PoppedMessage.allOf(answer, target.brokerName())
                        .forEach(it -> leases.giveBack(target, ReceiptHandle.of(it, "")));
                return;
            }
            try {
                take.accept(target, answer);
                result.complete(Outcome.DONE);
            } catch (RuntimeException e) {
                result.completeExceptionally(e);
            }
        }

        private void watch() {
            long wait = Math.min(millisLeft(), Pop.MAX_WAIT_MILLIS);
            if (result.isDone() || call.isOver() || wait <= 0) {
                return;
            }
            try {
                watches.add(
                        call, key, pop.notification(group, wait), Duration.ofMillis(wait), this);
            } catch (Refusal noMemory) {
                result.completeExceptionally(noMemory);
            }
        }

        @Override
        public void run() {
            due.add(this);
            advance();
        }
    }
}
