package io.apogeemq.broker.pop;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.broker.ack.Replicas;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.pull.LongPollTable;
import io.apogeemq.common.Live;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.OffsetWatermark;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

@Live
class ReceiptAnswersTest {
    private final PopTopics popped =
            new PopTopics(
                    new ConsumerOffsets((topic, queueId) -> 0, Clock.SYSTEM),
                    new LongPollTable(BrokerFixture.config(Path.of("unused")).pull()),
                    null,
                    null,
                    (group, topic) -> false);
    private final ReceiptAnswers answers =
            new ReceiptAnswers(
                    null,
                    new AckPolicy(
                            true,
                            Duration.ofSeconds(1),
                            new OffsetWatermark("confirmed", 0),
                            new WithSuccessors(),
                            null,
                            Clock.SYSTEM),
                    null);

    @Test
    void slowConfirmationsOfOneGroupLeaveTheOthersRecorded() {
        noteWaits("slow", 500, 500, 500);

        assertFalse(isRecorded("slow"));
        assertTrue(isRecorded("other"));
    }

    @Test
    void onlyItsOwnQuickConfirmationEndsTheSlownessOfAGroup() {
        noteWaits("slow", 500, 500);
        assertTrue(isRecorded("slow"));

        noteWaits("other", 1);
        noteWaits("slow", 500);
        assertFalse(isRecorded("slow"));

        noteWaits("slow", 1);
        assertTrue(isRecorded("slow"));
    }

    private void noteWaits(String group, long... millis) {
        PopQueue queue = popped.findOrAdd(group, "T").queue(TopicMark.ORIGINAL, 0);
        for (long each : millis) {
            answers.noteWait(List.of(queue), each);
        }
    }

    private boolean isRecorded(String group) {
        return !answers.needsNoRecord(popped.findOrAdd(group, "T"), false, null);
    }

    private record WithSuccessors() implements Replicas {
        @Override
        public boolean areAwaited() {
            return true;
        }

        @Override
        public boolean have(long endOffset) {
            return true;
        }

        @Override
        public boolean hasSuccessors() {
            return true;
        }

        @Override
        public Optional<RequestRefused> shortage() {
            return Optional.empty();
        }
    }
}
