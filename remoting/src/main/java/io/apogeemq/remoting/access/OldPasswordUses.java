package io.apogeemq.remoting.access;

import io.apogeemq.common.access.AccessRules;
import io.apogeemq.common.access.IpAddress;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.Forwarded;
import io.apogeemq.remoting.protocol.user.OldPasswordClients;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Who still signs with the previous password of a rotation: for each user, the {@value #MAX_CLIENTS} clients that did so last.
 *
 * <p>Threads: safe for any thread.
 *
 * <p>Hot path: only requests with such a password come here. Those of a client that was just noted take no lock.
 */
final class OldPasswordUses {
    private static final int MAX_CLIENTS = 100;
    private static final int MAX_GROUP_CHARS = 255;
    private static final long PRECISION_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The last is the producer group of a compact send. */
    private static final List<String> GROUP_FIELDS = List.of("consumerGroup", "producerGroup", "a");

    private record Client(IpAddress from, String group) {}

    private record Watch(Secret password, long sinceNanos, Map<Client, Long> lastNanos) {
        /** An equal password that is another object may have been the only one meanwhile, and so was not watched. */
        @SuppressWarnings("ReferenceEquality")
        boolean isOf(Secret other) {
            return password == other;
        }
    }

    private final Clock clock;
    private final Map<String, Watch> byUser = new ConcurrentHashMap<>();

    OldPasswordUses(Clock clock) {
        this.clock = clock;
    }

    void note(Sender sender, RemotingCommand request) {
        var client = new Client(sender.address(), groupIn(request));
        Map<Client, Long> lastNanos = watchOf(sender.name(), sender.secret()).lastNanos;
        long now = clock.nanoTime();
        Long last = lastNanos.get(client);
        if (last == null || now - last >= PRECISION_NANOS) {
            lastNanos.put(client, now);
            if (lastNanos.size() > MAX_CLIENTS) {
                lastNanos.entrySet().stream()
                        .min(Comparator.comparingLong(it -> it.getValue() - now))
                        .ifPresent(it -> lastNanos.remove(it.getKey()));
            }
        }
    }

    OldPasswordClients of(String user, AccessRules rules) {
        byUser.keySet().removeIf(it -> previousOf(it, rules).isEmpty());
        Optional<Secret> previous = previousOf(user, rules);
        if (previous.isEmpty()) {
            return OldPasswordClients.NO_ROTATION;
        }
        Watch watch = watchOf(user, previous.get());
        List<OldPasswordClients.Client> clients = new ArrayList<>();

        watch.lastNanos.forEach(
                (client, nanos) ->
                        clients.add(
                                new OldPasswordClients.Client(
                                        client.from.toString(), client.group, millisSince(nanos))));
        return new OldPasswordClients(true, millisSince(watch.sinceNanos), clients);
    }

    private static Optional<Secret> previousOf(String user, AccessRules rules) {
        return rules.user(user).flatMap(it -> it.secrets().stream().skip(1).findFirst());
    }

    private Watch watchOf(String user, Secret password) {
        Watch present = byUser.get(user);
        return present != null && present.isOf(password)
                ? present
                : byUser.compute(user, (name, known) -> renewed(known, password));
    }

    private Watch renewed(Watch known, Secret password) {
        if (known == null || !known.password.equals(password)) {
            return new Watch(password, clock.nanoTime(), new ConcurrentHashMap<>());
        }
        return known.isOf(password)
                ? known
                : new Watch(password, clock.nanoTime(), known.lastNanos);
    }

    private static String groupIn(RemotingCommand request) {
        // Producers of gRPC have no group, so the gateway puts their topic in its place.
        boolean isOfGateway = Forwarded.isOfGateway(request.fields());
        for (String field : isOfGateway ? GROUP_FIELDS.subList(0, 1) : GROUP_FIELDS) {
            String group = request.fields().stringOr(field, "");
            if (!group.isEmpty()) {
                return group.substring(0, Math.min(group.length(), MAX_GROUP_CHARS));
            }
        }
        return "";
    }

    private long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - nanos);
    }
}
