package io.apogeemq.broker;

import static io.apogeemq.broker.Tenant.PRODUCER_GROUP;
import static io.apogeemq.broker.Tenant.REPLY_TOPIC;
import static io.apogeemq.broker.Tenant.bodies;
import static io.apogeemq.broker.Tenant.eventually;
import static io.apogeemq.remoting.code.ResponseCode.SUCCESS;
import static io.apogeemq.remoting.protocol.transaction.EndTransactionRequestHeader.COMMIT;
import static io.apogeemq.remoting.protocol.transaction.EndTransactionRequestHeader.ROLLBACK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.broker.lite.LiteClient;
import io.apogeemq.common.Live;
import io.apogeemq.common.TestSeed;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageId;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.lite.LiteSubscription;
import io.apogeemq.remoting.protocol.lite.PopLiteRequestHeader;
import io.apogeemq.remoting.protocol.pop.AckMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two users work in a random order with the same client id, producer group, message ids, keys and correlation ids.
 * The POP retry topic of one is the retry topic of the other, and each tries the other's offsets and receipts. Each
 * must get exactly its own messages. Repeat a run with {@code -Dtenants.seed}.
 */
@Live
class TwoTenantsTest {
    private static final int STEPS = 300;
    private static final String CLIENT_ID = "host@1";

    /** A tenant, and what it must get. */
    private static final class Side {
        final Tenant tenant;
        final List<String> inTopic = new ArrayList<>();
        final List<String> inRetries = new ArrayList<>();
        final List<String> replies = new ArrayList<>();
        final List<String> inChannels = new ArrayList<>();
        final Map<String, Answer> open = new LinkedHashMap<>();
        final List<Long> offsets = new ArrayList<>();
        final List<PoppedMessage> leased = new ArrayList<>();
        Side other;

        Side(Tenant tenant) {
            this.tenant = tenant;
        }
    }

    private final long seed = Long.getLong("tenants.seed", TestSeed.get());
    private final Random random = new Random(seed);
    private BrokerFixture broker;
    private int sent;

    @Test
    void eachGetsItsOwnMessagesAndNothingOfTheOther(@TempDir Path directory) {
        System.out.println("tenants.seed=" + seed);
        try (BrokerFixture started = Tenant.broker(directory);
                Tenant first = new Tenant(started, "Apples", "G");
                Tenant second = new Tenant(started, "Bricks", "G_Apples")) {
            broker = started;
            play(new Side(first), new Side(second));
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
        }
    }

    private void play(Side a, Side b) {
        if (random.nextBoolean()) {
            a.tenant.usePriorities();
        }
        a.other = b;
        b.other = a;
        String body = body(a);
        a.inTopic.add(body);
        a.offsets.add(a.tenant.retryByPop("0", body).physicalOffset()); // takes the shared name
        if (random.nextBoolean()) {
            b.tenant.orderByKey();
        }
        for (Side side : random.nextBoolean() ? List.of(a, b) : List.of(b, a)) {
            side.tenant.allowReplies();
            side.tenant.connect(CLIENT_ID);
            side.tenant.asRoot(LiteClient.createTopic(side.tenant.topic, ""));
            side.tenant.asRoot(LiteClient.bindGroup(side.tenant.group, side.tenant.topic));
            side.tenant.succeeds(subscription(side.tenant.group, side.tenant.topic));
        }
        for (int step = 0; step < STEPS; step++) {
            step(random.nextBoolean() ? a : b, Integer.toString(random.nextInt(4)));
        }
        List.of(a, b).forEach(this::commitWhenAsked);
        List.of(a, b).forEach(this::assertDeliveries);
        for (MessageExt retry : Tenant.stored(broker, b.tenant.retryTopic())) {
            boolean isOfA = Tenant.text(retry.body()).startsWith(mark(a));
            probe(isOfA ? b : a, retry.physicalOffset());
        }
        assertFalse(a.tenant.hasHeard(b.tenant.topic), "a has heard of b's topic");
        assertFalse(b.tenant.hasHeard(mark(a)), "b has got a message of a");
    }

    private void step(Side side, String id) {
        Tenant me = side.tenant;
        String body = body(side);
        switch (random.nextInt(11)) {
            case 0 -> {
                side.offsets.add(offsetOf(me.send(me.topic, id, "", body)));
                side.inTopic.add(body);
            }
            case 1 -> {
                side.open.put(body, me.begin(id, body));
                side.offsets.add(offsetOf(side.open.get(body)));
            }
            case 2 -> askAndReply(side, id, body);
            case 3 -> {
                String origin = "RETRY_TOPIC\1" + me.topic + '\2';
                side.offsets.add(offsetOf(me.send(me.retryTopic(), id, origin, body)));
                side.inRetries.add(body);
            }
            case 4 -> sendBackOne(side);
            case 5 -> popOne(side);
            case 6 -> recallBeside(side, body);
            case 7 -> {
                me.call(SharedNamesTest.query(me.topic, id));
                me.call(SharedNamesTest.query(me.retryTopic(), id));
            }
            case 8 -> some(side.other.offsets).forEach(offset -> probe(side, offset));
            case 9 -> useChannel(side, id, body);
            default -> meddle(side);
        }
    }

    private static RemotingCommand subscription(String group, String topic) {
        return RemotingCommand.request(
                RequestCode.LITE_SUBSCRIPTION_CTL,
                CommandHeader.EMPTY,
                new LiteSubscription(
                                LiteSubscription.Action.COMPLETE_ADD,
                                CLIENT_ID,
                                group,
                                topic,
                                Set.of("0", "1", "2", "3"),
                                Optional.empty(),
                                0)
                        .toRequestBody());
    }

    private static RemotingCommand litePop(String group, String topic) {
        return RemotingCommand.request(
                RequestCode.POP_LITE_MESSAGE,
                new PopLiteRequestHeader(
                        CLIENT_ID, group, topic, 32, LiteClient.HOUR, 0, 0, "", false, false));
    }

    /** Both have channels of the same names, and each tries those of the other. */
    private void useChannel(Side side, String channel, String body) {
        Tenant me = side.tenant;
        Tenant other = side.other.tenant;
        if (side.inChannels.size() < 32) { // one pop takes them all
            me.send(me.topic, channel, "__LITE_TOPIC\1" + channel + '\2', body);
            side.inTopic.add(body);
            side.inChannels.add(body);
        }
        assertNotEquals(SUCCESS, me.call(subscription(other.group, me.topic)).code());
        assertNotEquals(SUCCESS, me.call(litePop(other.group, me.topic)).code());
    }

    private static void assertChannels(Side side) {
        Tenant me = side.tenant;
        List<MessageExt> popped = new ArrayList<>();
        eventually(
                () -> {
                    popped.addAll(me.call(litePop(me.group, me.topic)).messages());
                    return popped.size();
                },
                count -> count >= side.inChannels.size());
        assertEquals(side.inChannels.stream().sorted().toList(), bodies(popped));
    }

    private void askAndReply(Side side, String id, String body) {
        side.tenant.request(CLIENT_ID, id, body);
        side.inTopic.add(body);
        assertEquals(SUCCESS, side.tenant.reply(REPLY_TOPIC, CLIENT_ID, id, body));
        side.replies.add(body);
    }

    private void sendBackOne(Side side) {
        for (MessageExt message : some(side.tenant.pullAll(side.tenant.topic))) {
            assertEquals(SUCCESS, side.tenant.sendBack(message.physicalOffset()));
            side.inRetries.add(Tenant.text(message.body()));
        }
    }

    /** Only first attempts fail, so that no message becomes a dead letter. */
    private void popOne(Side side) {
        boolean fails = random.nextBoolean();
        for (PoppedMessage popped : side.tenant.pop(1)) {
            side.offsets.add(popped.message().physicalOffset());
            if (popped.message().reconsumeTimes() == 0 && fails) {
                side.tenant.fail(popped);
            } else {
                side.leased.add(popped);
            }
        }
    }

    /** Both have a timer with one id and time, and this side recalls its own. */
    private void recallBeside(Side side, String body) {
        Tenant me = side.tenant;
        Tenant other = side.other.tenant;
        String id = "timer" + sent;
        String due = "TIMER_DELIVER_MS\1" + (System.currentTimeMillis() + 1500) + '\2';
        String kept = body(side.other);
        side.other.offsets.add(offsetOf(other.send(other.topic, id, due, kept)));
        side.other.inTopic.add(kept);
        Answer own = me.send(me.topic, id, due, body);
        boolean isRecalled =
                own.fields().containsKey("recallHandle")
                        && me.call(Appends.recall(me.topic, own)).code() == SUCCESS;
        if (!isRecalled) { // too late, on a busy machine
            side.inTopic.add(body);
        }
    }

    private void probe(Side side, long offsetOfOther) {
        assertNotEquals(SUCCESS, side.tenant.call(SharedNamesTest.view(offsetOfOther)).code());
        assertNotEquals(SUCCESS, side.tenant.sendBack(offsetOfOther));
    }

    /** Uses the other's half messages and receipts. */
    private void meddle(Side side) {
        Tenant me = side.tenant;
        for (Answer half : some(List.copyOf(side.other.open.values()))) {
            assertNotEquals(SUCCESS, me.call(Appends.end(half, PRODUCER_GROUP, ROLLBACK)).code());
        }
        for (PoppedMessage popped : some(side.other.leased)) {
            var ack = AckMessageRequestHeader.of(me.group, me.topic, popped.receipt(), true);
            me.call(
                    RemotingCommand.request(
                            RequestCode.ACK_MESSAGE, ack)); // may hit one of its own
        }
        me.connect(CLIENT_ID);
    }

    private void commitWhenAsked(Side side) {
        eventually(() -> side.tenant.askedAbout, side.open.keySet()::equals);
        side.open.forEach(
                (body, half) -> {
                    side.tenant.succeeds(Appends.end(half, PRODUCER_GROUP, COMMIT));
                    side.inTopic.add(body);
                });
    }

    private void assertDeliveries(Side side) {
        Tenant me = side.tenant;
        assertEquals(side.replies, me.replies);
        assertPulls(me, me.topic, side.inTopic);
        assertPulls(me, me.retryTopic(), side.inRetries);
        assertChannels(side);
        Set<String> popped = new HashSet<>();
        for (PoppedMessage held : side.leased) {
            popped.add(Tenant.text(held.message().body()));
            me.ack(held);
        }
        eventually(
                () -> {
                    for (PoppedMessage next : me.pop(32)) {
                        popped.add(Tenant.text(next.message().body()));
                        me.ack(next);
                    }
                    return popped;
                },
                it -> it.containsAll(side.inTopic));
        assertEquals(Set.copyOf(side.inTopic), popped);
    }

    private static void assertPulls(Tenant tenant, String topic, List<String> expected) {
        assertEquals(
                expected.stream().sorted().toList(),
                eventually(
                        () -> bodies(tenant.pullAll(topic)), it -> it.size() >= expected.size()));
    }

    /** One at random, or none. */
    private <T> List<T> some(List<T> all) {
        int share =
                random.nextInt(1 << 16); // drawn in any case: what has arrived depends on timing
        return all.isEmpty() ? List.of() : List.of(all.get(share % all.size()));
    }

    private String body(Side side) {
        return mark(side) + sent++;
    }

    private static String mark(Side side) {
        return "secret of " + side.tenant.topic + ' ';
    }

    private static long offsetOf(Answer sent) {
        return MessageId.parse(sent.fields().get("msgId")).physicalOffset();
    }
}
