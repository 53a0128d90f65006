package io.apogeemq.broker.lag;

import static io.apogeemq.common.group.MessageModel.CLUSTERING;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.admin.BrokerConsumeStats;
import io.apogeemq.remoting.protocol.admin.GetBrokerConsumeStatsRequestHeader;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.lag.Lag;
import io.apogeemq.remoting.protocol.lag.Throughput;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group is behind only by the messages that its filter wants. */
@Live
class FilteredLagTest {
    private static final long HOUR = Duration.ofHours(1).toMillis();

    private BrokerFixture broker;
    private GroupDriver group;

    @BeforeEach
    void start(@TempDir Path directory) {
        broker = new BrokerFixture(directory);
        broker.createTopic("T", 1, 6);
        group = new GroupDriver(broker, "CG").create();
        group.commit("T", 0, 0);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void aGroupThatHasAllMessagesOfItsTagHasNoLag() {
        group.join(CLUSTERING, "T", "rare");
        send("other", 30);

        assertEquals(Lag.NONE, lag());
        assertEquals(30, group.in("T").queues().get(0).progress().behind(), "offsets as they are");
        byte[] stats =
                group.ask(
                        RequestCode.GET_BROKER_CONSUME_STATS,
                        new GetBrokerConsumeStatsRequestHeader(false));
        assertEquals(30, BrokerConsumeStats.fromJson(stats).totalDiff());
    }

    @Test
    void countsAndAgesAreThoseOfTheWantedMessages() {
        send("other", 10);
        broker.skip(Duration.ofHours(5));
        send("rare", 2);
        send("other", 10);
        broker.skip(Duration.ofHours(2));
        group.join(CLUSTERING, "T", "rare");
        broker.pull("T", 0, 0, "rare");
        send("rare", 1);

        assertEquals(List.of(1L, 2L), List.of(lag().ready(), lag().inFlight()));
        assertEquals(2, lag().oldestAgeMillis().orElseThrow() / HOUR);

        group.commit("T", 0, 11);
        assertEquals(2, lag().behind());
    }

    @Test
    void whatTheFilterSkipsIsNotConsumed() {
        group.join(CLUSTERING, "T", "rare");
        group.in("T");
        send("other", 9);
        send("rare", 1);
        broker.pull("T", 0, 0, "rare");
        group.commit("T", 0, 10);
        broker.skip(Duration.ofSeconds(6));

        Throughput now = group.in("T").throughput().orElseThrow();

        assertEquals(0.1, now.consumedTps() / now.inTps(), 1e-9);
    }

    @Test
    void followsAChangeOfTheTags() {
        send("rare", 1);
        send("other", 5);
        group.join(CLUSTERING, "T", "rare");
        assertEquals(1, lag().behind());

        group.leave();
        assertEquals(1, lag().behind(), "the last tags count while the group is stopped");

        group.join(CLUSTERING, "T", "other");
        assertEquals(5, lag().behind());

        group.leave();
        group.join(CLUSTERING, "T", "*");
        assertEquals(6, lag().behind());
    }

    @Test
    void whatAWaitingPullHasPassedByItsConditionIsNoLag() {
        group.join(CLUSTERING, "T", SubscriptionData.SQL92, "TAGS = 'rare'");
        var header =
                BrokerFixture.pullHeader(
                        "T",
                        0,
                        0,
                        PullSysFlag.SUBSCRIPTION | PullSysFlag.SUSPEND,
                        60_000,
                        SubscriptionData.SQL92,
                        "TAGS = 'rare'");
        var waiting = broker.callAsync(RemotingCommand.request(RequestCode.PULL_MESSAGE, header));
        await().until(() -> broker.parkedPulls() == 1);

        send("other", 1);
        await().untilAsserted(() -> assertEquals(Lag.NONE, lag()));

        send("rare", 1);
        assertEquals(1, BrokerFixture.get(waiting).messages().size());
        assertEquals(1, lag().behind());
    }

    private Lag lag() {
        return group.in("T").lag();
    }

    private void send(String tag, int messages) {
        long end = broker.maxOffset("T", 0) + messages;
        for (int i = 0; i < messages; i++) {
            broker.send("T", 0, "TAGS\u0001" + tag + "\u0002");
        }
        broker.awaitVisible("T", 0, end);
    }
}
