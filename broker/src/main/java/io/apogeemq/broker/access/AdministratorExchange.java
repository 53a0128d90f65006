package io.apogeemq.broker.access;

import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.remoting.access.Administrator;
import io.apogeemq.remoting.access.AdministratorReport;
import io.apogeemq.remoting.access.KeyRing;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.transport.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells each name server and controller the super users of this master, and hears those of the other replica sets.
 * It has connections of its own, because some servers ignore the request, and a timeout closes the connection.
 *
 * <p>Threads: admin; it never waits for a server.
 */
final class AdministratorExchange {
    private static final Logger log = LoggerFactory.getLogger(AdministratorExchange.class);

    private static final Duration TURN = Duration.ofMillis(250);
    private static final Duration REPEAT = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** A server that does not know the request may log each one. */
    private static final Duration REPEAT_IF_REFUSED = Duration.ofMinutes(1);

    private final FeatureHost host;
    private final UserDirectory directory;
    private final Administrators administrators;
    private final UserChanges changes;
    private final BooleanSupplier isSeeded;
    private final UserGate gate;
    private final KeyRing keys;
    private final Caller client;
    private final Map<String, Long> dueNanos = new ConcurrentHashMap<>(); // by server
    private final Set<String> refusing = ConcurrentHashMap.newKeySet();
    private final Set<String> informed = ConcurrentHashMap.newKeySet(); // have the report
    private final Set<String> answered = ConcurrentHashMap.newKeySet();
    private boolean lackedUsers; // guarded by this
    private long listenedNanos; // guarded by this
    private UserTable.Content table; // guarded by this; null before the first turn
    private boolean wasLogOnly; // guarded by this
    private List<Administrator> reported; // guarded by this; of that table
    private byte[] report; // guarded by this

    AdministratorExchange(
            FeatureHost host,
            UserDirectory directory,
            Administrators administrators,
            UserChanges changes,
            BooleanSupplier isSeeded,
            UserGate gate) {
        this.gate = gate;
        this.host = host;
        this.directory = directory;
        this.administrators = administrators;
        this.changes = changes;
        this.isSeeded = isSeeded;
        this.listenedNanos = host.clock().nanoTime();
        this.keys = AdministratorReport.keysOf(host.guard().config());
        this.client = host.machine().client(this::onClose);
        host.onStop("administrators", client);
        host.onStart(() -> host.admin().execute(this::turn));
        host.every(TURN, "administrators", this::turn, host.admin());
    }

    /** A server comes back without the report, and one that has refused may be upgraded. */
    private void onClose(Connection connection) {
        informed.clear();
        refusing.forEach(server -> askIn(REPEAT, server));
    }

    @SuppressWarnings("ReferenceEquality") // each change makes a new table
    private synchronized void turn() {
        if (!isSeeded.getAsBoolean()) {
            return; // a new name server would believe the first password
        }
        UserTable.Content now = directory.view().table();
        boolean isLogOnly = host.live().isAccessLogOnly();
        boolean lacksUsers = gate.lacksUsers();
        if (now != table || isLogOnly != wasLogOnly || lacksUsers != lackedUsers) {
            // While a master only logs, anybody can store a super user in it.
            List<Administrator> trusted =
                    administrators.in(now).stream()
                            .filter(any -> !lacksUsers) // it only listens
                            .filter(it -> !isLogOnly || it.version() == Administrator.FROM_SETTINGS)
                            .toList();
            table = now;
            wasLogOnly = isLogOnly;
            lackedUsers = lacksUsers;
            if (!trusted.equals(reported)) { // normal users are no news
                reported = trusted;
                report =
                        new AdministratorReport(
                                        host.identity().clusterName(),
                                        host.identity().brokerName(),
                                        trusted,
                                        0)
                                .seal(keys);
                dueNanos.keySet().retainAll(refusing);
                informed.clear();
            }
        }
        List<String> servers = new ArrayList<>(host.nameServers());
        servers.addAll(host.live().values().addresses(ReplicationKeys.CONTROLLER_ADDR));
        long nanos = host.clock().nanoTime();
        servers.stream()
                .filter(it -> !informed.contains(it))
                .filter(it -> nanos - dueNanos.getOrDefault(it, nanos) >= 0)
                .forEach(this::tell);
        // Each server has the news of the other replica sets, so they take turns.
        if (nanos - listenedNanos >= REPEAT.toNanos()) {
            listenedNanos = nanos;
            servers.stream()
                    .filter(informed::contains)
                    .min(Comparator.comparingLong(it -> dueNanos.getOrDefault(it, nanos) - nanos))
                    .ifPresent(this::tell);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a later turn repeats what has failed
    private void tell(String server) {
        informed.remove(server);
        askIn(REPEAT, server);
        var request = RemotingCommand.request(RequestCode.SHARE_ADMINISTRATORS, report);
        client.ask(server, request, TIMEOUT)
                .thenAcceptAsync(response -> answered(server, response), host.admin());
    }

    private void answered(String server, Response response) {
        if (response.isSuccess()) {
            refusing.remove(server);
            AdministratorReport.open(response.body(), keys)
                    .filter(it -> it.cluster().equals(host.identity().clusterName()))
                    .ifPresent(
                            news -> {
                                informed.add(server);
                                administrators.hear(news);
                            });
            if (host.isMaster()) {
                changes.catchUp();
            }
        } else if (response.code() != ResponseCode.SYSTEM_BUSY) {
            askIn(REPEAT_IF_REFUSED, server);
            if (refusing.add(server)) {
                log.info(
                        "changes of super users do not reach server={} answer={}",
                        server,
                        response.remark());
            }
        }
        answered.add(server);
    }

    /** Whether it has heard enough for its gate: one name server, or all if its store is empty. */
    boolean hasHeard() {
        return gate.lacksUsers()
                ? answered.containsAll(host.nameServers())
                : host.nameServers().stream().anyMatch(answered::contains);
    }

    private void askIn(Duration delay, String server) {
        dueNanos.put(server, host.clock().nanoTime() + delay.toNanos());
    }
}
