package io.apogeemq.simulation;

import static io.apogeemq.simulation.ScriptedCluster.FOR_GOOD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.group.KeyOrder;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupConfigJson;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A master may be killed at any time, so it promises only what its successor would know. */
class SuccessorsTest {
    static final String KEY_GIVEN_TWICE = "a leased key is given out";
    static final String CONFIRMED_ALONE = "a change is confirmed that the slave lacks";

    @Test
    void aKeyStaysLeasedWhenItsMasterIsKilled() {
        ScriptedCluster.play(
                Layout.Kind.ELECTED,
                2,
                cluster -> {
                    BrokerHost master = cluster.brokers.get(0);
                    assertTrue(confirms(cluster, master, orderByKey()));
                    for (String key : List.of("leased", "leased", "free")) {
                        var properties =
                                MessageProperties.builder().put(PropertyKeys.SHARDING_KEY, key);
                        assertTrue(
                                confirms(
                                        cluster, master, Producers.request(0, 0, properties, key)));
                    }
                    assertEquals(0, nextOffset(cluster, master));

                    master.kill(FOR_GOOD);

                    assertEquals(2, nextOffset(cluster, cluster.brokers.get(1)), KEY_GIVEN_TWICE);
                });
    }

    @Test
    void aChangeIsNotConfirmedUntilTheSlaveHasIt() {
        ScriptedCluster.play(
                Layout.Kind.ELECTED,
                2,
                cluster -> {
                    BrokerHost master = cluster.brokers.get(0);
                    List<String> slave = List.of(cluster.brokers.get(1).ip());

                    cluster.separate(master, slave, FOR_GOOD);

                    assertFalse(confirms(cluster, master, orderByKey()), CONFIRMED_ALONE);
                    cluster.separate(master, slave, 0);
                    cluster.await("it is confirmed", () -> confirms(cluster, master, orderByKey()));
                });
    }

    private static RemotingCommand orderByKey() {
        var config =
                SubscriptionGroupConfig.builder(ScriptedCluster.POP_GROUP)
                        .attributes(Map.of(KeyOrder.ATTRIBUTE, KeyOrder.VALUE))
                        .build();
        return RemotingCommand.request(
                RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                CommandHeader.EMPTY,
                SubscriptionGroupConfigJson.toJson(config));
    }

    /** A remark warns that too few slaves have a change. */
    private static boolean confirms(
            ScriptedCluster cluster, BrokerHost broker, RemotingCommand request) {
        return cluster.call(broker.address(), request)
                .filter(RoutedClient::isSuccess)
                .filter(it -> Objects.toString(it.remark(), "").isEmpty())
                .isPresent();
    }

    private static long nextOffset(ScriptedCluster cluster, BrokerHost broker) {
        List<PoppedMessage> popped = new ArrayList<>();
        cluster.await("a pop gets a message", () -> popped.addAll(cluster.pop(broker, false)));
        return popped.get(0).receipt().queueOffset();
    }
}
