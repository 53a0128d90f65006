package io.apogeemq.broker.subscription;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.subscription.Member.Way;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.admin.ResetOffsetRequestHeader;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Retries that outlast the subscription which got their messages. */
@Live
class UnwantedRetriesTest extends MembersFixture {

    @Test
    void aPulledRetryGoesToAMemberOfItsTopicAtOnce() {
        Member one = join(Way.PUSH, "paid");
        Member other = join(Way.PUSH, "paid");
        one.changeTo("settled");
        other.changeTo("settled");
        sendRetry(TOPIC, "paid-1");

        assertEquals(List.of("paid-1"), one.consumeRetries());
    }

    @ParameterizedTest
    @ValueSource(strings = {"settled", "booked"})
    void aRetryThatWasSetAsideArrivesWhenItsLastMemberHasChangedToo(String tag) {
        Member one = join(Way.PUSH, "settled");
        Member other = join(Way.PUSH, "paid");
        sendRetry(TOPIC, "paid-1");
        assertEquals(List.of(), one.consumeRetries());

        other.changeTo(tag);

        assertGets(one::consumeRetries, "paid-1");
        assertEquals(List.of(), deadLetters());
    }

    @Test
    void membersOfItsTopicComeFirstAndGetItOnce() {
        Member orders = join(Way.PUSH, "settled");
        Member mails = connect(Way.PUSH, "mails", "*").join();
        orders.consumeRetries();
        sendRetry(TOPIC, "paid-1");

        assertEquals(List.of(), mails.consumeRetries());
        assertEquals(List.of("paid-1"), orders.consumeRetries());

        awaitThat(() -> lag(RETRIES) == 0);
        assertEquals(1, broker.maxOffset(RETRIES, 0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPoppedRetryIsKeptFromAMemberThatWouldDiscardIt(boolean isCopied) {
        Member old = join(Way.POP, "paid");
        send("paid-1");
        old.pop().forEach(isCopied ? old::fail : old::giveBack);
        awaitThat(
                () -> !isCopied || broker.maxOffset(GroupName.popRetryTopic(GROUP, TOPIC), 0) == 1);
        old.leave();
        Member next = join(Way.POP, "settled");

        assertEquals(List.of(), next.consume());

        next.changeTo("paid || settled");
        assertGets(next::consume, "paid-1");
    }

    @Test
    void aPulledRetryThatWasSetAsideFollowsTheGroupToItsPops() {
        Member mails = connect(Way.PUSH, "mails", "*").join();
        join(Way.PUSH, "*").leave();
        sendRetry(TOPIC, "paid-1");
        assertEquals(List.of(), mails.consumeRetries());
        mails.leave();

        assertGets(join(Way.POP, "*")::consume, "paid-1");
        assertEquals(List.of(), deadLetters());
    }

    @Test
    void aDropEndsARetryThatWasSetAside() {
        Member one = join(Way.PUSH, "settled");
        Member other = join(Way.PUSH, "paid");

        var failedOnce =
                new SendMessageRequestHeader(
                        "PG", RETRIES, "TBW102", 4, 0, 0, 0, 0, 1, false, 16, false, "brk-a");
        String properties = "TAGS\1paid\2RETRY_TOPIC\1" + TOPIC;
        BrokerFixture.get(broker.sendAsync(failedOnce, properties, new byte[1]));
        sendRetry(TOPIC, "paid-redriven");
        assertEquals(List.of(), one.consumeRetries());

        var drop = new ResetOffsetRequestHeader(TOPIC, GROUP, -1, -1, -1, true);
        assertEquals(ResponseCode.SUCCESS, broker.call(RequestCode.DROP_RETRIES, drop).code());
        other.changeTo("settled");

        assertGets(one::consumeRetries, "paid-redriven");
        awaitAWholeTurn();
        assertEquals(List.of(), one.consumeRetries());
        assertEquals(List.of(), deadLetters());
    }

    @Test
    void membersOfOtherTopicsGetItAfterTheWait() {
        Member orders = join(Way.PUSH, "*");
        connect(Way.PUSH, "mails", "*").join().leave();
        sendRetry("mails", "mail-1");
        assertEquals(List.of(), orders.consumeRetries());
        awaitAWholeTurn();
        assertEquals(List.of(), orders.consumeRetries());

        orders.tell(RequestCode.UPDATE_BROKER_CONFIG, "subscriptionWaitTime=1");

        assertGets(orders::consumeRetries, "mail-1");
        assertEquals(List.of(), deadLetters());
    }
}
