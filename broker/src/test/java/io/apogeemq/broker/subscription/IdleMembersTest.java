package io.apogeemq.broker.subscription;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.subscription.Member.Way;
import io.apogeemq.common.Live;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A member that has unsubscribed and stays connected keeps nothing from the others. */
@Live
class IdleMembersTest extends MembersFixture {

    @ParameterizedTest
    @EnumSource(names = {"PUSH", "LITE_PULL"})
    void itIsInNoListUntilItSubscribesAgain(Way way) {
        Member busy = join(way, "*");
        Member idle = join(way, "*");

        idle.unsubscribe();
        idle.peers(); // of a rebalance that was under way
        assertEquals(List.of(busy.id), busy.peers());

        idle.join();
        assertEquals(Set.of(busy.id, idle.id), Set.copyOf(busy.peers()));
    }

    @Test
    void itGivesUpTheRetryQueueAndWhatItHasPassedArrives() {
        Member busy = join(Way.PUSH, "*");
        Member idle = join(Way.PUSH, "*");
        idle.unsubscribe();
        sendRetry(TOPIC, "paid-1");

        assertEquals(List.of(), idle.consumeRetries());

        assertEquals(List.of(busy.id), idle.peers());
        assertGets(busy::consumeRetries, "paid-1");
    }

    @Test
    void membersWithATopicEachStillGetAllItsQueues() {
        Member orders = join(Way.PUSH, "*");
        connect(Way.PUSH, "mails", "*").join();

        join(Way.PUSH, "*").unsubscribe();

        assertEquals(List.of(orders.id), orders.peers());
    }

    @Test
    void aPullConsumerThatNamesNoTopicCountsIfItDividesQueues() {
        Member named = join(Way.LITE_PULL, "*");
        Member unnamed = connect(Way.LITE_PULL, TOPIC, "*");
        unnamed.unsubscribe();

        assertEquals(Set.of(named.id, unnamed.id), Set.copyOf(unnamed.peers()));
        assertEquals(Set.of(named.id, unnamed.id), Set.copyOf(named.peers()));
    }
}
