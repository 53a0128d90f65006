package io.apogeemq.broker.reconfigure;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.BrokerConfigKeys.BrokerRole;
import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.config.LookupKeys;
import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.machine.Machine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Changes the role of a running broker that has no controller, when an operator changes its settings.
 *
 * <pre>
 * from     setting               to
 * slave    brokerRole=…_MASTER   master with id 0, unless the old master's port accepts connections
 * master   brokerRole=SLAVE      slave with id 0: appends nothing, but its slaves go on copying
 * any      brokerId above 0      slave with that id
 * </pre>
 *
 * <p>Threads: the admin executor. Allows one change: the next role has its own instance.
 */
public final class RoleChange {
    private static final String ROLE = BrokerConfigKeys.BROKER_ROLE.name();
    private static final String ID = BrokerConfigKeys.BROKER_ID.name();
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

    /** Takes a role, on another thread. */
    public interface Broker {
        void assign(BrokerRole role, long brokerId);
    }

    private final LiveConfig config;
    private final Supplier<Optional<String>> master;
    private final Broker broker;
    private final Machine machine;
    private final AtomicBoolean isChanging = new AtomicBoolean();

    /**
     * @param master its address, if that is another broker; may wait for the network
     */
    public RoleChange(
            LiveConfig config, Supplier<Optional<String>> master, Broker broker, Machine machine) {
        this.config = config;
        this.master = master;
        this.broker = broker;
        this.machine = machine;
    }

    /** Whether these settings change the id, or make a master a slave or a slave a master. */
    boolean isAskedBy(Map<String, String> changes) {
        ConfigValues now = config.values();
        ConfigValues asked = BrokerConfigKeys.SCHEMA.update(now, changes);
        return !now.bool(ReplicationKeys.ENABLE_CONTROLLER_MODE)
                && (isSlave(now) != isSlave(asked) || id(now) != id(asked));
    }

    /**
     * Writes the role to the configuration file and begins the change.
     *
     * @param answer gets warnings about the next start. Called before the change,
     *     which may close all connections
     * @throws RequestRefused if the broker can't take the role; nothing changes then
     */
    void begin(Map<String, String> changes, Consumer<List<String>> answer) {
        Map<String, String> both = complete(changes);
        ConfigValues next = BrokerConfigKeys.SCHEMA.update(config.values(), both);
        check(next);
        if (!isChanging.compareAndSet(false, true)) {
            throw RequestRefused.invalid(
                    "this broker is changing its role already; try again in a moment");
        }
        List<String> warnings;
        try {
            warnings = config.save(both);
        } catch (RuntimeException e) {
            isChanging.set(false);
            throw e;
        }
        answer.accept(warnings);
        broker.assign(ReplicationKeys.role(next), id(next));
    }

    /** Tools change one setting at a time, so the other one is implied. */
    private Map<String, String> complete(Map<String, String> changes) {
        if (!Set.of(ROLE, ID).containsAll(changes.keySet())) {
            throw RequestRefused.invalid("change brokerRole and brokerId without other settings");
        }
        Map<String, String> both = new TreeMap<>(changes);
        both.putIfAbsent(ROLE, BrokerRole.SLAVE.name());
        both.putIfAbsent(ID, "0");
        return both;
    }

    private void check(ConfigValues next) {
        boolean isIdValid =
                isSlave(next) ? id(next) > 0 || id(next) == id(config.values()) : id(next) == 0;
        if (!isIdValid) {
            throw RequestRefused.invalid(
                    "brokerId '"
                            + id(next)
                            + "' does not fit the role; for a master set brokerRole=SYNC_MASTER or"
                            + " ASYNC_MASTER, for a slave a brokerId above 0");
        }
        if (isSlave(next)) {
            if (!next.bool(LookupKeys.BY_ADDRESS_SERVER)
                    && next.addresses(BrokerConfigKeys.NAMESRV_ADDR).isEmpty()) {
                throw RequestRefused.invalid(
                        "a slave finds its master through a name server; set namesrvAddr");
            }
            return;
        }
        Optional<String> running =
                master.get().filter(address -> machine.isAccepted(address, PROBE_TIMEOUT));
        if (running.isPresent()) {
            throw RequestRefused.invalid(
                    "master '" + running.get() + "' still accepts connections; stop it first");
        }
    }

    private static boolean isSlave(ConfigValues values) {
        return ReplicationKeys.role(values) == BrokerRole.SLAVE;
    }

    private static long id(ConfigValues values) {
        return values.longOf(BrokerConfigKeys.BROKER_ID);
    }
}
