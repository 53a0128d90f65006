package io.apogeemq.broker.pop;

import static io.apogeemq.broker.pop.Popper.awaitThat;
import static io.apogeemq.broker.pop.Popper.bodies;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.Live;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A priority topic with four levels. The body of a message begins with its priority. */
@Live
class PriorityTest {
    private static final String RETRIES = "%RETRY%G_T";

    private BrokerFixture broker;
    private Popper popper;

    @BeforeEach
    void start(@TempDir Path directory) {
        broker = new BrokerFixture(directory);
        popper = new Popper(broker, "G", "T");
        setLevels("T", 4);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void urgentMessagesComeFirst() {
        send("0a", "1", "2", "9", "0b");

        assertEquals(List.of("9", "2", "1", "0a", "0b"), popOneByOne(5));
        assertEquals(
                List.of("9", "2", "1", "0a", "0b"), bodies(new Popper(broker, "H", "T").pop()));
    }

    @Test
    void thePriorityChoosesTheQueueInAnyTopic() {
        broker.createTopic("Plain", 4, 6);

        assertEquals(2, queueOf("Plain", "2", ""));
        assertEquals(3, queueOf("T", "9", ""));
        assertEquals(0, queueOf("T", "0", ""));
        for (String none : List.of("-1", "high", "2147483648")) {
            assertEquals(1, queueOf("T", none, ""), none);
        }
    }

    @Test
    void orderADelayAndATransactionWin() {
        for (String other :
                List.of(
                        "__SHARDINGKEY\1k",
                        "DELAY\00118",
                        "TIMER_DELAY_SEC\001999",
                        "TRAN_MSG\1true\2PGROUP\1P")) {
            assertEquals(1, queueOf("T", "3", other), other);
        }

        var ordered = broker.pullStored("T", 1, 0).messages().get(0);
        assertFalse(ordered.properties().has(PropertyKeys.PRIORITY));
    }

    @Test
    void aRetryKeepsItsRankAlsoAfterARestart() {
        send("3-failed", "1-failed");
        failAll(popper.pop());
        send("0", "1", "2", "3");

        broker.restart();
        List<PoppedMessage> popped = popper.pop();

        assertEquals(List.of("3-failed", "3", "2", "1-failed", "1", "0"), bodies(popped));
        assertEquals(3, popped.get(0).message().priority().orElseThrow());
        popper.ackAll(popped);
    }

    @Test
    void aRetryTopicGrowsWithItsTopic() {
        send("1");
        failAll(popper.pop());
        setLevels("T", 8);
        send("7");
        failAll(popper.pop("maxMsgNums", 1));
        send("6");

        assertEquals(List.of("7", "6", "1"), bodies(popper.pop()));
    }

    @Test
    void theRetriesOfAGroupWithTheSameNameKeepTheirOneQueue() {
        new Popper(broker, "G_T", "Other").setGroup("'retryQueueNums':1");
        broker.createTopic(RETRIES, 1, 6);
        send("3");

        popper.fail(popper.pop().get(0));

        assertEquals(3, popper.next().get(0).receipt().queueId());
        assertEquals(1, broker.maxOffset("%RETRY%G+T", 3));
        assertEquals(ResponseCode.INVALID_PARAMETER, broker.send(RETRIES, 3).code());
    }

    /** That is what a crash right after the group's first retry leaves. */
    @Test
    void aGroupOwnsItsRetryTopicWithoutAnOffsetInTheFirstQueue() {
        setLevels(RETRIES, 4);
        popper.admin(
                RequestCode.UPDATE_CONSUMER_OFFSET,
                "consumerGroup",
                "G",
                "topic",
                RETRIES,
                "queueId",
                3,
                "commitOffset",
                0);
        send("3");

        popper.fail(popper.pop().get(0));

        assertEquals(List.of("3"), bodies(popper.next()));
        assertEquals(1, broker.maxOffset(RETRIES, 3));
    }

    @Test
    void retriesCanComeBeforeAllNewMessages() {
        popper.configure("popFromRetryProbabilityForPriority=100");
        send("0-failed", "1-failed");
        failAll(popper.pop());
        send("2", "3");

        assertEquals(List.of("1-failed", "0-failed", "3", "2"), bodies(popper.pop()));
    }

    @Test
    void noLowerLevelPassesMessagesBehindOneThatWasGivenBack() {
        send("3a");
        popper.giveBack(popper.pop().get(0));
        send("0", "3b");

        assertEquals(List.of("3a"), bodies(popper.pop()));
        assertEquals(List.of("3b", "0"), bodies(popper.pop()));
    }

    @Test
    void atTheLimitOfLeasesALowerLevelMakesRoom() {
        popper.configure("maxPopLeasesPerGroup=1");
        send("0");
        popper.giveBack(popper.pop().get(0));
        send("3");

        List<PoppedMessage> returned = popper.pop();
        popper.ackAll(returned);

        assertEquals(List.of("0"), bodies(returned));
        assertEquals(List.of("3"), bodies(popper.pop()));
    }

    @Test
    void theOrderCanBeReversed() {
        popper.configure("priorityOrderAsc=false");
        send("2", "9", "0", "1");

        assertEquals(List.of("0", "1", "2", "9"), popOneByOne(4));
    }

    @Test
    void theFactorLeavesAShareOfThePopsToLowerLevels() {
        setLevels("T", 2);
        popper.setGroup("'attributes':{'+priority.factor':'60'}");
        for (int i = 0; i < 20; i++) {
            send("0", "1");
        }

        assertEquals(4, Collections.frequency(popOneByOne(20), "0"), "half of the other 40 %");
    }

    @Test
    void aFactorThatIsNoPercentageIsRefused() {
        for (String value : List.of("101", "-1", "half")) {
            String group = "{\"groupName\":\"G\",\"attributes\":{\"+priority.factor\":\"%s\"}}";

            Answer answer =
                    broker.call(
                            RemotingCommand.request(
                                    RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                                    CommandHeader.EMPTY,
                                    group.formatted(value).getBytes(UTF_8)));

            assertTrue(answer.remark().contains("from 0 to 100"), answer.remark());
        }
    }

    @Test
    void orderlyPopsAndPopsOfOneQueueKnowNoRank() {
        send("0", "3");

        assertEquals(List.of("0"), bodies(popper.pop("queueId", 0)));
        assertEquals(
                List.of("0"),
                bodies(new Popper(broker, "H", "T").pop("order", true, "maxMsgNums", 1)));
    }

    @Test
    void aUserPaysForTheRetryQueueOfEachLevel() {
        setLevels("Ranked", 100);
        broker.createTopic("Plain", 100, 6);

        long plain = chargeForPopping("Plain");

        assertTrue(chargeForPopping("Ranked") > 2 * plain);
    }

    private long chargeForPopping(String topic) {
        var user = broker.budget().ofAddress(InetAddress.getLoopbackAddress());
        popper.setGroup("'retryMaxTimes':3");
        long before = user.bytes(Holding.GROUPS);
        new Popper(broker, "G", topic).pop();
        return user.bytes(Holding.GROUPS) - before;
    }

    private void setLevels(String topic, int levels) {
        popper.admin(
                RequestCode.UPDATE_AND_CREATE_TOPIC,
                "topic",
                topic,
                "defaultTopic",
                "TBW102",
                "readQueueNums",
                levels,
                "writeQueueNums",
                levels,
                "perm",
                6,
                "topicFilterType",
                "SINGLE_TAG",
                "order",
                false,
                "attributes",
                "+message.type=PRIORITY");
    }

    /** The request names queue 1. */
    private long queueOf(String topic, String priority, String more) {
        Answer sent = broker.send(topic, 1, PropertyKeys.PRIORITY + '\1' + priority + '\2' + more);
        assertEquals(ResponseCode.SUCCESS, sent.code(), sent.remark());
        return sent.number("queueId");
    }

    private void send(String... bodies) {
        for (String body : bodies) {
            Answer sent =
                    broker.send(
                            "T",
                            0,
                            PropertyKeys.PRIORITY + '\1' + body.charAt(0),
                            body.getBytes(UTF_8));
            broker.awaitVisible("T", (int) sent.number("queueId"), sent.number("queueOffset") + 1);
        }
    }

    /** Returns when their first retries are stored. */
    private void failAll(List<PoppedMessage> popped) {
        popped.forEach(popper::fail);
        popped.forEach(
                it -> awaitThat(() -> broker.maxOffset(RETRIES, it.receipt().queueId()) == 1));
    }

    private List<String> popOneByOne(int count) {
        List<String> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            all.addAll(bodies(popper.pop("maxMsgNums", 1)));
        }
        return all;
    }
}
