package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.e2e.replication.AgedStore;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.admin.ResetOffsetRequestHeader;
import io.apogeemq.remoting.protocol.lag.CloneGroupOffsetRequestHeader;
import io.apogeemq.remoting.protocol.lag.Lag;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import io.apogeemq.remoting.protocol.retry.ConsumerSendMsgBackRequestHeader;
import io.apogeemq.store.replica.NextOffset;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Lag and cloned offsets across a failover, in queues whose offsets pass 2^31. */
class LagFailoverTest extends ScriptedSites {
    private static final long BORDER = 1L << 31;
    private static final String[] SETTINGS = {
        "messageDelayLevel=1h",
        "mappedFileSizeTimerLog=" + AgedStore.TIMER_FILE_BYTES,
        "mappedFileSizeCommitLog=" + (1 << 17)
    };

    @Test
    void theNextMasterReportsTheSameLag() throws IOException {
        AdminClient admin = east.client();
        startAgedMasterAndSlave();

        send(east, 3);
        failAll();
        until(() -> lagOn("a").waitingRetries().orElse(0) >= 3);
        send(east, 2);
        until(() -> east.messages(east.member("a"), "Orders") == BORDER + 4);
        String master = east.member("a").address();
        admin.backlog()
                .reset(
                        master,
                        new ResetOffsetRequestHeader("Orders", "H", 0, BORDER + 2, -1, true));
        admin.backlog()
                .cloneOffsets(master, new CloneGroupOffsetRequestHeader("H", "G", "Orders", true));
        until(() -> lagOn("b").ready() == 2);
        assertEquals(OptionalLong.empty(), lagOn("b").waitingRetries());

        east.stop("a");
        east.awaitMaster(east.member("b"), 0);

        until(() -> lagOn("b").waitingRetries().isPresent());
        Lag lag = lagOn("b");
        long delayed = east.messages(east.member("b"), TopicName.SCHEDULE) - (BORDER - 1);
        assertEquals(OptionalLong.of(delayed), lag.waitingRetries());
        assertEquals(2, lag.ready());
        assertEquals(0, lag.lost());
    }

    /** The group has no retry topic, by which its brokers are found otherwise. */
    @Test
    void aSlaveAnswersForItsMissingMaster() {
        AdminClient admin = east.client();
        String master = east.startMaster("a").address();
        east.admin("updateTopic -b " + master + " -t Orders -r 1 -w 1");
        east.admin("updateSubGroup -b " + master + " -g G");
        admin.backlog().reset(master, new ResetOffsetRequestHeader("Orders", "G", 0, 0, -1, true));
        String slave = east.startSlave("b").address();
        until(() -> admin.backlog().onBroker(slave, "G", "").size() == 1);

        east.stop("a");
        until(
                () ->
                        admin.cluster().brokers().stream()
                                .map(BrokerNode::address)
                                .toList()
                                .equals(List.of(slave)));

        assertEquals(1, admin.backlog().ofGroup("G").topics().size());
        assertEquals(1, admin.backlog().ofGroupInCluster("G", "Cluster").topics().size());
        assertEquals(1, admin.groups().progressInCluster("G", "Cluster").offsetTable().size());
    }

    private void startAgedMasterAndSlave() throws IOException {
        String address = east.start("a", SETTINGS).address();
        east.admin("updateTopic -b " + address + " -t Orders -r 1 -w 1");
        east.admin("updateSubGroup -b " + address + " -g H");
        east.stop("a");
        var tool = new SimulatedProcess(time, network, east.member("a").ip());
        AgedStore.age(
                east.member("a").config(),
                BORDER,
                List.of(
                        new NextOffset("Orders", 0, BORDER - 1),
                        new NextOffset(TopicName.SCHEDULE, 0, BORDER - 1)),
                east.disk("a"),
                tool,
                tool);
        east.startElected("a", SETTINGS);
        eventually(() -> east.admin(east.election(1)));
        east.awaitMaster(east.member("a"), 0);
        east.startElected("b", SETTINGS);
        east.awaitMaster(east.member("a"), 1);
    }

    private void failAll() {
        String master = east.member("a").address();
        east.call(master, ScriptedSite.heartbeat("G", "consumer"));
        for (MessageExt message : east.consume("Orders", 3)) {
            var header =
                    new ConsumerSendMsgBackRequestHeader(
                            message.physicalOffset(), "G", 0, "", "Orders", false, -1);
            RemotingCommand answer = east.call(master, RequestCode.CONSUMER_SEND_MSG_BACK, header);
            assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        }
        until(() -> east.messages(east.member("a"), TopicName.SCHEDULE) == BORDER + 2);
    }

    private Lag lagOn(String member) {
        return Lag.sum(
                east.client().backlog().onBroker(east.member(member).address(), "G", "").stream()
                        .map(TopicLag::lag));
    }
}
