package io.apogeemq.grpc.cluster;

import apache.rocketmq.v2.Code;
import com.google.common.hash.Hashing;
import io.apogeemq.grpc.cluster.Route.Holder;
import io.apogeemq.grpc.status.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** A rule that finds the broker for a request in a route. It is applied again after each failure. */
@FunctionalInterface
public interface Destination {
    /**
     * Chooses a broker; empty if the request has to wait for one.
     *
     * @param isSuspect tells the addresses that have just failed
     * @throws Refusal if this route has no such broker
     */
    Optional<Target> in(Route route, Predicate<String> isSuspect);

    /**
     * The master of one replica set.
     *
     * @param ifUnknown the code for a name that the route lacks
     * @param mayBeUnlisted whether the set has run so lately that a request waits until it is listed again
     */
    record MasterOf(String brokerName, Code ifUnknown, boolean mayBeUnlisted)
            implements Destination {
        public MasterOf(String brokerName, Code ifUnknown) {
            this(brokerName, ifUnknown, false);
        }

        @Override
        public Optional<Target> in(Route route, Predicate<String> isSuspect) {
            Optional<Holder> holder = route.holderNamed(brokerName);
            if (holder.isPresent()) {
                return target(holder.get(), Target.NO_QUEUE);
            }
            throw new Refusal(
                    ifUnknown,
                    "topic '"
                            + route.topic()
                            + "' is not on a broker "
                            + Refusal.quoted(brokerName));
        }
    }

    /** The master that an SDK names, or another if its route is outdated. */
    static Destination preferring(String brokerName) {
        return (route, isSuspect) ->
                route.holderNamed(brokerName)
                        .map(holder -> target(holder, Target.NO_QUEUE))
                        .orElseGet(
                                () ->
                                        anyMaster(0)
                                                .in(route, isSuspect)
                                                .or(() -> anyBroker().in(route, isSuspect)));
    }

    /** Any broker that knows the topic's settings, a master if possible. */
    static Destination anyBroker() {
        return (route, isSuspect) -> {
            List<Target> all = new ArrayList<>();
            for (Holder holder : route.offered()) {
                target(holder, Target.NO_QUEUE).ifPresent(all::add);
            }
            for (Holder holder : route.holders()) {
                holder.slaves()
                        .forEach(it -> all.add(new Target(holder.name(), it, Target.NO_QUEUE)));
            }
            return all.stream()
                    .filter(it -> !isSuspect.test(it.address()))
                    .findFirst()
                    .or(() -> all.stream().findFirst());
        };
    }

    /** The masters with readable queues in turn, without those that have just failed while there are others. */
    static Destination anyMaster(int turn) {
        return (route, isSuspect) -> {
            List<Target> all =
                    route.offered().stream()
                            .filter(it -> it.readQueues() > 0)
                            .flatMap(it -> target(it, Target.NO_QUEUE).stream())
                            .toList();
            List<Target> working =
                    all.stream().filter(it -> !isSuspect.test(it.address())).toList();
            List<Target> among = working.isEmpty() ? all : working;
            return among.isEmpty()
                    ? Optional.empty()
                    : Optional.of(among.get(Math.floorMod(turn, among.size())));
        };
    }

    /** The write queues in turn, without those of failed masters while there are others. */
    static Destination anyQueue(int turn) {
        return (route, isSuspect) -> {
            Predicate<Holder> among = it -> it.isUp() && !isSuspect.test(it.master().get());
            int queues = writeQueues(route, among);
            if (queues == 0) {
                requireWriteQueues(route);
                among = it -> it.master().isPresent();
                queues = writeQueues(route, among);
            }
            return queues == 0
                    ? Optional.empty()
                    : queue(route, among, Math.floorMod(turn, queues));
        };
    }

    /** The queue of an earlier attempt, for as long as its broker has a master and the queue is writable. */
    static Destination again(Target earlier, Destination otherwise) {
        return (route, isSuspect) ->
                route.holderNamed(earlier.brokerName())
                        .filter(it -> it.isUp() && earlier.queueId() < it.writeQueues())
                        .flatMap(it -> target(it, earlier.queueId()))
                        .or(() -> otherwise.in(route, isSuspect));
    }

    /** The queue that Apache's proxy chooses for a message group, whether or not its master is up. */
    static Destination queueOf(String messageGroup) {
        int hash = messageGroup.hashCode();
        return (route, isSuspect) ->
                route.fixedQueues().isEmpty()
                        ? queue(
                                route,
                                any -> true,
                                Hashing.consistentHash(hash, requireWriteQueues(route)))
                        : fixedQueue(route, hash);
    }

    /** Empty for as long as its broker is away, so that no group ever moves. */
    private static Optional<Target> fixedQueue(Route route, int hash) {
        int queues = 0;
        for (int count : route.fixedQueues().values()) {
            queues += count;
        }
        int left = Hashing.consistentHash(hash, queues);
        for (Map.Entry<String, Integer> broker : route.fixedQueues().entrySet()) {
            if (left < broker.getValue()) {
                int queueId = left;
                return route.holderNamed(broker.getKey()).flatMap(it -> target(it, queueId));
            }
            left -= broker.getValue();
        }
        throw new IllegalStateException("the hash is below the sum");
    }

    private static int requireWriteQueues(Route route) {
        int queues = writeQueues(route, any -> true);
        if (queues == 0) {
            throw new Refusal(
                    Code.FORBIDDEN,
                    "topic '"
                            + route.topic()
                            + "' has no writable queue: during a topicMove try again, else see the permission in 'mqadmin topicRoute'; a standby site has none");
        }
        return queues;
    }

    private static int writeQueues(Route route, Predicate<Holder> among) {
        int queues = 0;
        for (Holder holder : route.holders()) {
            queues += among.test(holder) ? holder.writeQueues() : 0;
        }
        return queues;
    }

    private static Optional<Target> queue(Route route, Predicate<Holder> among, int index) {
        int left = index;
        for (Holder holder : route.holders()) {
            if (among.test(holder)) {
                if (left < holder.writeQueues()) {
                    return target(holder, left);
                }
                left -= holder.writeQueues();
            }
        }
        return Optional.empty(); // another thread has just found a master to be down
    }

    private static Optional<Target> target(Holder holder, int queueId) {
        return holder.master().map(address -> new Target(holder.name(), address, queueId));
    }
}
