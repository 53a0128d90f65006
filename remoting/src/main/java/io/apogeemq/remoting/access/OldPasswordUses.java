package io.apogeemq.remoting.access;

import io.apogeemq.common.access.AccessRules;
import io.apogeemq.common.access.IpAddress;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.user.OldPasswordClients;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Who still signs with the previous password of a rotation: for each user, the {@value #MAX_CLIENTS} clients that did so last.
 * Only such requests come here.
 *
 * <p>Threads: safe for any thread; each user's watch is guarded by itself.
 */
final class OldPasswordUses {
    private static final int MAX_CLIENTS = 100;
    private static final int MAX_GROUP_CHARS = 255;

    /** The last is the producer group of a compact send. */
    private static final List<String> GROUP_FIELDS = List.of("consumerGroup", "producerGroup", "a");

    private record Client(IpAddress from, String group) {}

    /** @param lastNanos the oldest first */
    private record Watch(Secret password, long sinceNanos, Map<Client, Long> lastNanos) {}

    private final Clock clock;
    private final Map<String, Watch> byUser = new ConcurrentHashMap<>();

    OldPasswordUses(Clock clock) {
        this.clock = clock;
    }

    void note(Sender sender, RemotingCommand request) {
        var client = new Client(sender.address(), groupIn(request));
        Watch watch = watchOf(sender.name(), sender.secret());
        synchronized (watch) {
            watch.lastNanos.remove(client);
            watch.lastNanos.put(client, clock.nanoTime());
            if (watch.lastNanos.size() > MAX_CLIENTS) {
                watch.lastNanos.remove(watch.lastNanos.keySet().iterator().next());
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
        synchronized (watch) {
            watch.lastNanos.forEach(
                    (client, nanos) ->
                            clients.add(
                                    new OldPasswordClients.Client(
                                            client.from.toString(),
                                            client.group,
                                            millisSince(nanos))));
        }
        return new OldPasswordClients(true, millisSince(watch.sinceNanos), clients);
    }

    private static Optional<Secret> previousOf(String user, AccessRules rules) {
        return rules.user(user).flatMap(it -> it.secrets().stream().skip(1).findFirst());
    }

    private Watch watchOf(String user, Secret password) {
        return byUser.compute(
                user,
                (name, known) ->
                        known != null && known.password.equals(password)
                                ? known
                                : new Watch(password, clock.nanoTime(), new LinkedHashMap<>()));
    }

    private static String groupIn(RemotingCommand request) {
        for (String field : GROUP_FIELDS) {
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
