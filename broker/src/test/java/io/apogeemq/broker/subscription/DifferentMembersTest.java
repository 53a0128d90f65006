package io.apogeemq.broker.subscription;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.subscription.Member.Way;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A message that a connected member subscribes to is never dropped because another member does not want it. */
@Live
class DifferentMembersTest extends MembersFixture {

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {"PUSH, paid, TAGS <> 'other'", "POP, TAGS = 'paid', paid || refunded"})
    void whatTheOldMemberPassesIsLagAndArrivesWhenItHasLeft(Way way, String before, String after) {
        Member old = join(way, before);
        Member next = join(way, after);
        send("paid-1", "refunded-2", "other-3", "paid-4", "refunded-5");

        assertEquals(List.of("paid-1", "paid-4"), old.consume());
        assertEquals(2, lag());
        old.leave();

        assertGets(next::consumeRetries, "refunded-2", "refunded-5");
        awaitThat(() -> lag() == 0);
    }

    @Test
    void aRestartedBrokerKeepsTheMessagesAndExpectsTheMemberThatWantsThem() {
        Member old = join(Way.PUSH, "paid");
        Member next = join(Way.PUSH, BOTH);
        send("refunded-1");
        assertEquals(List.of(), old.consume());

        broker.restart();
        send("refunded-2", "paid-3");
        assertEquals(List.of("paid-3"), old.join().consume());
        next.join();
        old.leave();

        assertGets(next::consumeRetries, "refunded-1", "refunded-2");
    }

    @Test
    void aPullWaitsForTheHeartbeatThatTellsWhatItsMemberWouldDiscard() {
        join(Way.PUSH, "paid");
        join(Way.PUSH, BOTH);
        send("refunded-1");

        assertEquals(
                ResponseCode.SUBSCRIPTION_NOT_EXIST,
                connect(Way.PUSH, TOPIC, "paid").pull(TOPIC).code());
    }

    @Test
    void aPopBeforeItsHeartbeatDropsNothingOfTheOthers() {
        join(Way.POP, BOTH);
        send("refunded-1", "paid-2");

        assertEquals(List.of("paid-2"), connect(Way.POP, TOPIC, "paid").consume());

        assertEquals(1, lag());
    }

    @Test
    void tagsWithTheSameHashAreToldApart() {
        Member one = join(Way.PUSH, "Aa");
        join(Way.PUSH, "BB");
        send("Aa-1", "BB-2");

        assertEquals(List.of("Aa-1"), one.consume());
        assertEquals(1, lag());
    }

    @Test
    void aMessageThatWasGivenBackGoesOnlyToAMemberThatWantsIt() {
        Member old = join(Way.POP, "paid");
        Member next = join(Way.POP, BOTH);
        send("refunded-1", "paid-2");

        next.pop().forEach(next::giveBack);

        assertGets(old::consume, "paid-2");
        assertEquals(1, lag());
    }

    @Test
    void aMessageThatTheNextOwnerReadsItselfIsNotCopied() {
        Member old = join(Way.PUSH, "paid");
        Member next = join(Way.PUSH, BOTH);
        send("paid-1", "refunded-2");
        old.pull(TOPIC);

        assertEquals(List.of("paid-1", "refunded-2"), next.consume());
        old.leave();

        awaitThat(() -> lag() == 0);
        assertEquals(List.of(), next.consumeRetries());
    }

    @Test
    void whatNobodyWantsAnyMoreIsNoLagButIsKeptForAMemberThatReturns() {
        Member old = join(Way.PUSH, "paid");
        Member next = join(Way.PUSH, BOTH);
        send("refunded-1");
        old.consume();

        old.tell(RequestCode.UPDATE_BROKER_CONFIG, "subscriptionWaitTime=1");
        next.leave();
        awaitThat(() -> lag() == 0);
        awaitAWholeTurn();
        next.join();
        old.leave();

        assertGets(next::consumeRetries, "refunded-1");
    }

    @Test
    void aTagThatTheGroupHasGivenUpLeavesNoDeadLetterEvenIfNobodyIsConnected() {
        broker.createTopic(TOPIC, 1, 6, "+retention=10h");
        Member old = join(Way.PUSH, BOTH);
        Member next = join(Way.PUSH, "paid");
        send("refunded-1");
        next.consume();
        MessageExt refund = broker.pull(TOPIC, 0, 0).messages().get(0);
        old.leave();
        awaitThat(() -> lag() == 0);
        next.leave();

        broker.skip(Duration.ofMinutes(570));

        awaitThat(() -> !stateOf(refund).equals("set-aside"));
        assertEquals(List.of(), deadLetters());
    }

    @Test
    void aMessageThatWasGivenBackIsKeptWhileItsMemberRestarts() {
        Member old = join(Way.POP, "paid");
        Member next = join(Way.POP, BOTH);
        send("refunded-1", "paid-2");
        next.pop().forEach(next::giveBack);

        next.leave();
        assertGets(old::consume, "paid-2");
        next.join();
        old.leave();

        assertGets(next::consume, "refunded-1");
    }

    @ParameterizedTest
    @EnumSource(names = {"PUSH", "LITE_PULL"})
    void aToolThatReadsInTheGroupsNameNeitherWaitsNorMakesItRepeat(Way way) {
        join(way, "paid");
        Member next = join(way, BOTH);
        send("refunded-1", "paid-2", "other-3");

        assertEquals(List.of("other-3"), connect(Way.TOOL, TOPIC, "other").seek(0).consume());
        next.consume();
        assertEquals(List.of("paid-2"), connect(Way.TOOL, TOPIC, "paid").seek(0).consume());

        assertEquals(0, lag());
    }

    @Test
    void aReaderWithAMembersFilterMayBeThatMemberOnANewConnection() {
        join(Way.LITE_PULL, "paid");
        join(Way.LITE_PULL, BOTH);
        send("paid-1", "refunded-2", "paid-3");

        assertEquals(List.of("paid-1"), connect(Way.TOOL, TOPIC, "paid").consume());
    }

    @Test
    void anOrderlyGroupStillWaitsWhenARestartHasEndedItsLocks() {
        Member old = join(Way.ORDERLY, "paid");
        join(Way.ORDERLY, BOTH);
        send("refunded-1", "paid-2");
        assertEquals(List.of(), old.consume());
        awaitAWholeTurn();

        broker.restart();

        // Until it renews its locks, an orderly member looks like any other.
        assertEquals(List.of(), join(Way.PUSH, "paid").consume());
    }

    @Test
    void aLookupTellsThatAMessageIsSetAside() {
        Member old = join(Way.PUSH, "paid");
        join(Way.PUSH, BOTH);
        send("refunded-1", "paid-2");
        old.consume();

        assertEquals(
                List.of("set-aside", "in-topic"),
                broker.pull(TOPIC, 0, 0).messages().stream().map(this::stateOf).toList());
    }

    @ParameterizedTest
    @CsvSource({
        "PUSH, shop%billing, shop%orders, ''",
        "POP, shop%billing, shop%orders, ''",
        "POP, billing, urgent, +message.type=PRIORITY"
    })
    void copiesArriveInANamespaceAndFromAPriorityTopic(
            Way way, String group, String topic, String attributes) {
        broker.createTopic(topic, 1, 6, attributes);

        assertCopyArrives(way, group, topic);
    }

    @Test
    void aLightQueueWaitsAndThenLeavesADeadLetter() {
        String light = "%LMQ%till";
        Member old = connect(Way.PUSH, light, "paid").join().seek(0);
        connect(Way.PUSH, light, BOTH).join();
        send("other-1");
        for (String tag : List.of("refunded", "paid")) {
            store(TOPIC, "TAGS\1" + tag + "\2INNER_MULTI_DISPATCH\1" + light, tag);
        }
        assertEquals(List.of(), old.consume());

        old.tell(RequestCode.UPDATE_BROKER_CONFIG, "subscriptionWaitTime=1");

        assertGets(old::consume, "paid");
        old.leave();
        awaitThat(() -> deadLetters().equals(List.of("refunded")));
    }

    @Test
    void ifMembersNeverAgreeMessagesBecomeDeadLettersBeforeRetentionTakesThem() {
        broker.createTopic(TOPIC, 1, 6, "+retention=10h");
        Member old = join(Way.PUSH, "paid");
        join(Way.PUSH, BOTH);
        send("refunded-1");
        old.consume();

        broker.skip(Duration.ofMinutes(570));

        awaitThat(() -> deadLetters().equals(List.of("refunded-1")) && lag() == 0);
    }

    @ParameterizedTest
    @EnumSource(names = {"ORDERLY", "LITE_PULL", "ORDERLY_POP", "POP_BY_KEY"})
    void aGroupThatTakesNoCopiesWaitsForTheMemberThatWantsTheMessage(Way way) {
        Member old = join(way, "paid");
        Member next = join(way, BOTH);
        send("paid-1", "other-2", "refunded-3", "paid-4");

        assertEquals(List.of("paid-1"), old.consume());
        assertEquals(List.of("refunded-3", "paid-4"), next.consume());
    }

    @Test
    void eachBroadcastingMemberHasItsOwnFilter() {
        Member one = join(Way.BROADCAST, "paid");
        Member other = join(Way.BROADCAST, "refunded");
        send("paid-1", "refunded-2");

        assertEquals(List.of("paid-1"), one.consume());
        assertEquals(List.of("refunded-2"), other.consume());
    }

    @Test
    void membersThatNameTheSameTagsInAnotherOrderAgree() {
        join(Way.PUSH, "refunded||paid");
        join(Way.PUSH, BOTH);
        send("paid-1", "other-2");

        assertEquals(List.of("paid-1"), connect(Way.PUSH, TOPIC, BOTH).consume());
    }

    @Test
    void theListOfMembersIsNarrowedOnlyIfTheirTopicsAreEqualOrDisjoint() {
        Member orders = join(Way.PUSH, "*");
        Member twin = join(Way.PUSH, "*");
        Member mails = connect(Way.PUSH, "mails", "*").join();

        assertEquals(Set.of(orders.id, twin.id), Set.copyOf(orders.peers()));
        assertEquals(List.of(mails.id), mails.peers());

        twin.join("mails");
        assertEquals(3, mails.peers().size());
    }

    @Test
    void aRetryReachesTheListenerOfItsTopicOnceThoughBothOwnTheRetryQueue() {
        Member orders = join(Way.PUSH, "*");
        Member mails = connect(Way.PUSH, "mails", "*").join();
        mails.consumeRetries();
        sendRetry("mails", "mail");
        sendRetry(TOPIC, "order");

        assertEquals(List.of("order"), orders.consumeRetries());
        assertEquals(List.of("mail"), mails.consumeRetries());

        awaitThat(() -> lag(RETRIES) == 0);
        assertEquals(2, broker.maxOffset(RETRIES, 0));
    }

    @Test
    void aRetryThatItsListenerHadOnlyFetchedComesAgainBehindTheOthersCommit() {
        Member orders = join(Way.PUSH, "*");
        Member mails = connect(Way.PUSH, "mails", "*").join();
        sendRetry("mails", "mail");
        assertEquals(1, mails.pull(RETRIES).messages().size());

        assertEquals(List.of(), orders.consumeRetries());
        mails.dropQueues();

        assertGets(mails::consumeRetries, "mail");
    }

    @Test
    void aRetryWaitsWhileTheListenerOfItsTopicRestarts() {
        Member orders = join(Way.PUSH, "*");
        Member mails = connect(Way.PUSH, "mails", "*").join();
        mails.leave();
        sendRetry("mails", "mail");

        assertEquals(List.of(), orders.consumeRetries());

        assertGets(mails.join()::consumeRetries, "mail");
    }

    @Test
    void aDeletedTopicTakesItsNotesAlong() {
        Member old = join(Way.PUSH, "paid");
        join(Way.PUSH, BOTH);
        send("refunded-1");
        old.consume();
        assertTrue(unfinishedWork().contains("1 messages that wait until the members"));

        broker.call(RequestCode.DELETE_TOPIC_IN_BROKER, Member.fields(Map.of("topic", TOPIC)));

        assertFalse(unfinishedWork().contains("wait until the members"));
    }

    @Test
    void onAFullDiskTheQueueWaitsAtAMessageThatCannotBeSetAside() {
        Member old = join(Way.PUSH, "paid");
        join(Way.PUSH, BOTH);
        List<String> bodies = new ArrayList<>(List.of("paid-1"));
        // The last bytes of the log may still take a few notes.
        IntStream.range(0, 640).forEach(i -> bodies.add("refunded-" + i));
        bodies.add("paid-2");
        sendBatch(TOPIC, bodies);
        disk.fillDisk();
        for (int bytes : new int[] {400_000, 4000, 1}) {
            awaitThat(
                    () ->
                            IntStream.range(0, 100)
                                    .anyMatch(
                                            any ->
                                                    broker.send("mails", 0, "", new byte[bytes])
                                                                    .code()
                                                            != ResponseCode.SUCCESS));
        }
        // The journal may have room where producers have none.
        assertTrue(
                IntStream.range(0, 100_000)
                        .anyMatch(
                                i ->
                                        broker.createTopic("mails", 2 + i % 2, 6).code()
                                                != ResponseCode.SUCCESS));

        assertEquals(List.of("paid-1"), old.consume());
        assertEquals(641, lag());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "+queue.type=BatchCQ"})
    void membersThatPopABacklogSideBySideGetEachMessageOnce(String attributes) {
        broker.createTopic("backlog", 1, 6, attributes);
        Member old = connect(Way.POP, "backlog", "paid").join();
        Member next = connect(Way.POP, "backlog", BOTH).join();
        List<String> bodies =
                IntStream.range(0, 600)
                        .mapToObj(i -> (i % 2 == 0 ? "paid-" : "refunded-") + i)
                        .toList();
        sendBatch("backlog", bodies);

        var ofOld = CompletableFuture.supplyAsync(old::consume);
        List<String> got = new ArrayList<>(next.consume());
        got.addAll(ofOld.join());
        old.leave();
        awaitThat(() -> lag("backlog") == 0);
        awaitThat(() -> !got.addAll(next.consume()) && got.size() >= bodies.size());

        assertEquals(bodies.stream().sorted().toList(), got.stream().sorted().toList());
    }
}
