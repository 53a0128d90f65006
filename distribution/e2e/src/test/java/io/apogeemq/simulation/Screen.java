package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import io.apogeemq.remoting.server.ProcessorTable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;

/** A broadcasting consumer of a {@link ScriptedCluster}, which keeps its offset to itself. */
final class Screen {
    private static final String GROUP = "screens";
    private static final String HEARTBEAT =
            """
            {"clientID":"10.0.0.1@screen 7","consumerDataSet":[{"groupName":"%s","consumeType":"CONSUME_PASSIVELY",
            "messageModel":"BROADCASTING","consumeFromWhere":"CONSUME_FROM_FIRST_OFFSET",
            "subscriptionDataSet":[{"topic":"%s","subString":"*","subVersion":0}]}]}
            """
                    .formatted(GROUP, Producers.TOPIC);

    private final ScriptedCluster cluster;
    private List<String> received = new ArrayList<>();
    private long offset;

    Screen(ScriptedCluster cluster) {
        this.cluster = cluster;
    }

    /** Pulls often enough to follow a redirect and reach the end. */
    void read(BrokerHost broker) {
        var heartbeat =
                RemotingCommand.request(
                        RequestCode.HEART_BEAT,
                        CommandHeader.EMPTY,
                        HEARTBEAT.getBytes(StandardCharsets.UTF_8));
        Caller client =
                cluster.newClient(
                        ProcessorTable.builder().build()); // a power cut closes no connection
        cluster.await(
                broker + " knows the consumer",
                () ->
                        cluster.call(client, broker.address(), heartbeat)
                                .filter(RoutedClient::isSuccess)
                                .isPresent());
        for (int i = 0; i < 8; i++) {
            cluster.call(
                            client,
                            broker.address(),
                            Reader.request(GROUP, offset, PullSysFlag.SUSPEND))
                    .ifPresent(this::take);
        }
    }

    private void take(RemotingCommand answer) {
        RecordDecoder.decodeAll(answer.bodyBytes()).forEach(it -> received.add(Reader.nameOf(it)));
        offset = answer.fields().longOr("nextBeginOffset", offset);
    }

    List<String> received() {
        return received;
    }

    void forgetRepeats() {
        received = new ArrayList<>(new LinkedHashSet<>(received));
    }

    void assertGotEachOnce(int count) {
        assertEquals(count, received.size(), received::toString);
        assertEquals(cluster.queue(cluster.leader()), received);
    }
}
