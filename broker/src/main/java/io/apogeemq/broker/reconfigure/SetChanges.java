package io.apogeemq.broker.reconfigure;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.SetKeys;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.member.BrokerCalls;
import io.apogeemq.broker.state.Confirmations;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.remoting.client.PassedOn;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.admin.PropertiesText;
import io.apogeemq.remoting.server.Reply;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Makes a change of {@link SetKeys} count for the whole replica set of a node's broker. A slave passes it to its master,
 * because RocketMQ's mqadmin sends it to the members in any order.
 *
 * <p>Threads: the admin executor.
 */
final class SetChanges {
    /** The field by which an operator accepts that unconsumed messages expire. */
    static final String CONSENT = "dropUnconsumed";

    /** Longer than a master waits for its slaves. */
    private static final Duration TIMEOUT = Duration.ofMillis(4_500);

    private final FeatureHost host;
    private final Optional<StoredSettings> stored;
    private final Confirmations confirmations;
    private final Supplier<Optional<String>> master;

    SetChanges(
            FeatureHost host,
            Optional<StoredSettings> stored,
            Confirmations confirmations,
            Supplier<Optional<String>> master) {
        this.host = host;
        this.stored = stored;
        this.confirmations = confirmations;
        this.master = master;
    }

    boolean isAskedBy(Map<String, String> changes) {
        return stored.filter(StoredSettings::isActive).isPresent()
                && changes.keySet().stream().anyMatch(SetKeys::contains);
    }

    /** Whether the master decides, which knows better how far the groups are. */
    boolean isPassedOn(Map<String, String> changes) {
        return !host.isMaster() && isAskedBy(changes);
    }

    /** @param succeed gets the warnings, once the replica set has confirmed the change */
    void make(
            Map<String, String> changes,
            boolean drops,
            Reply reply,
            Consumer<List<String>> succeed) {
        if (!host.isMaster()) {
            BrokerConfigKeys.SCHEMA.update(
                    host.live().values(), changes); // refuses a wrong value first
            passOn(changes, drops);
            succeed.accept(host.live().update(changes));
            return;
        }
        List<String> warnings = new ArrayList<>(stored.orElseThrow().change(changes));
        CompletableFuture<Optional<String>> confirmed = confirmations.confirm();
        confirmed.whenComplete(
                (warning, failure) -> {
                    if (failure == null) {
                        warning.ifPresent(warnings::add);
                        succeed.accept(warnings);
                    } else {
                        Confirmations.answer(confirmed, reply, new byte[0]);
                    }
                });
    }

    private void passOn(Map<String, String> changes, boolean drops) {
        Map<String, String> ofSet = new TreeMap<>(changes);
        ofSet.keySet().removeIf(key -> !SetKeys.contains(key));
        String address =
                master.get().orElseThrow(() -> PassedOn.notTaken("this slave has no master"));
        var request =
                RemotingCommand.request(
                        RequestCode.STORE_SETTINGS,
                        out -> out.put(CONSENT, Boolean.toString(drops)),
                        PropertiesText.write(ofSet));
        Response answer;
        try {
            answer = new BrokerCalls(host.client(), TIMEOUT, host.clock()).call(address, request);
        } catch (BrokerCalls.Denied e) {
            throw PassedOn.notTaken(e.getMessage());
        } catch (IOException e) {
            throw PassedOn.unanswered(e.getCause());
        }
        if (!answer.isSuccess()) {
            throw new RequestRefused(answer.code(), "master " + address + ": " + answer.remark());
        }
    }

    void previewRemoval(ConfigKey key) {
        stored.ifPresent(it -> it.requireNotShorterOnNode(key));
    }

    void remove(String name, boolean mayShorten, Reply reply) {
        if (stored.isEmpty() || !SetKeys.contains(name)) {
            throw RequestRefused.invalid(
                    "only the settings of a replica set on nodes are stored; remove any other from the broker's file");
        }
        ConfigKey key = BrokerConfigKeys.SCHEMA.key(name).orElseThrow();
        reply.rights().note("settings", key.name());
        stored.get().remove(key, mayShorten);
        confirmations.answer(reply);
    }
}
