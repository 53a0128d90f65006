package io.apogeemq.broker.subscription;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.subscription.Member.Way;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.code.RequestCode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a queue passes after it has waited in vain for another member, in groups that take no copies. */
@Live
class WaitingQueuesTest extends MembersFixture {

    private Member payments;
    private Member canary;

    @ParameterizedTest
    @EnumSource(names = {"ORDERLY", "LITE_PULL", "ORDERLY_POP", "POP_BY_KEY"})
    void itIsLagAndBecomesDeadLettersWhenTheGroupSettlesOnAFilterThatWantsIt(Way way) {
        passRefunds(way);
        assertEquals(2, lag());

        payments.leave();

        awaitThat(() -> deadLetters().equals(List.of("refunded-1", "refunded-3")) && lag() == 0);
    }

    @Test
    void aVisitorLeavesNeitherLagNorDeadLettersButItsMessagesAreKept() {
        passRefunds(Way.ORDERLY);

        canary.leave();

        awaitThat(() -> lag() == 0);
        assertEquals(List.of(), deadLetters());

        canary.join();
        payments.leave();

        awaitThat(() -> deadLetters().equals(List.of("refunded-1", "refunded-3")));
    }

    @Test
    void itBecomesDeadLettersIfAMemberStillWantsItBeforeRetention() {
        broker.createTopic(TOPIC, 1, 6, "+retention=10h");
        passRefunds(Way.LITE_PULL);

        broker.skip(Duration.ofMinutes(570));

        awaitThat(() -> deadLetters().equals(List.of("refunded-1", "refunded-3")));
    }

    @ParameterizedTest
    @EnumSource(names = {"ORDERLY", "LITE_PULL", "ORDERLY_POP", "POP_BY_KEY"})
    void withoutASettingOnlyWhatRetentionIsAboutToTakeBecomesADeadLetter(Way way) {
        broker.createTopic(TOPIC, 1, 6, "+retention=10h");
        payments = join(way, "paid");
        canary = join(way, "*");
        payments.consume();
        send("refunded-1", "paid-2");
        assertEquals(List.of(), payments.consume());

        broker.skip(Duration.ofMinutes(570));
        send("refunded-3", "paid-4");

        assertGets(payments::consume, "paid-2");
        awaitThat(() -> deadLetters().equals(List.of("refunded-1")));
        payments.leave();
        assertGets(canary::consume, "refunded-3", "paid-4");
    }

    @ParameterizedTest
    @EnumSource(names = {"ORDERLY", "LITE_PULL", "ORDERLY_POP", "POP_BY_KEY", "PUSH", "POP"})
    void theBacklogOfAMemberThatHasLeftIsKeptForItsReturn(Way way) {
        payments = join(way, "paid");
        canary = join(way, "*");
        payments.consume();
        send("refunded-1", "paid-2");

        canary.leave();
        broker.skip(Duration.ofSeconds(1));
        send("refunded-3");

        assertGets(payments::consume, "paid-2");
        assertEquals(
                List.of("set-aside", "in-topic", "in-topic"),
                broker.pull(TOPIC, 0, 0).messages().stream().map(this::stateOf).toList());
    }

    @Test
    void theFirstMemberToReturnAfterARestartDoesNotSettleTheGroup() {
        passRefunds(Way.ORDERLY);

        broker.restart();
        canary.join();
        awaitAWholeTurn();

        assertEquals(List.of(), deadLetters());
        assertEquals(2, lag());
    }

    @ParameterizedTest
    @EnumSource(names = {"ORDERLY", "LITE_PULL"})
    @GateOnly
    void whatTheNextOwnerReadsItselfIsNoDeadLetter(Way way) {
        differ(way);
        awaitThat(() -> !payments.seek(0).pull(TOPIC).messages().isEmpty());
        payments.leave();
        awaitAWholeTurn();

        assertEquals(List.of("refunded-1", "paid-2", "refunded-3", "paid-4"), canary.consume());

        awaitThat(() -> lag() == 0);
        assertEquals(List.of(), deadLetters());
    }

    @Test
    void afterTheWaitAPullIsFullAgain() {
        passRefunds(Way.ORDERLY);
        send("paid-5", "refunded-6", "paid-7");

        assertEquals(2, payments.pull(TOPIC).messages().size());
    }

    private void passRefunds(Way way) {
        differ(way);
        assertGets(payments::consume, "paid-2", "paid-4");
    }

    private void differ(Way way) {
        payments = join(way, "paid");
        canary = join(way, "*");
        payments.consume(); // the group has an offset
        send("refunded-1", "paid-2", "refunded-3", "paid-4");
        payments.tell(RequestCode.UPDATE_BROKER_CONFIG, "subscriptionWaitTime=1");
    }
}
