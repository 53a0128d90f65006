package io.apogeemq.broker.copyjob.redrive;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.redelivery.Copy;
import io.apogeemq.broker.redelivery.MessageCopier;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.Live;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.QueueLayout;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.group.ConsumerGroupHeader;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import io.apogeemq.remoting.protocol.redrive.LetterQueue;
import io.apogeemq.remoting.protocol.redrive.LetterState;
import io.apogeemq.remoting.protocol.redrive.RedriveList;
import io.apogeemq.remoting.protocol.redrive.RedriveOrder;
import io.apogeemq.remoting.protocol.redrive.RedriveRequestHeader;
import io.apogeemq.remoting.protocol.redrive.RedriveStatus;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.HostAddress;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.file.MappedSlice;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store in which a release without copy jobs has left one redrive complete and another under way. */
@Live
class InheritedRedriveTest {
    private static final String DEAD_LETTERS = "%DLQ%G";
    private static final int LETTERS = 10;
    private static final HostAddress HOST = HostAddress.of(new byte[4], 1);

    @TempDir Path directory;

    @Test
    void goesOnWithoutSendingAnythingTwice() {
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            broker.createTopic("T", 1, 6);
            broker.createTopic(DEAD_LETTERS, 1, 6);
        }
        RedriveStatus complete = writeAsTheOldRelease();

        try (BrokerFixture broker = new BrokerFixture(directory)) {
            List<RedriveStatus> ended =
                    await().atMost(Duration.ofSeconds(60))
                            .until(() -> list(broker), it -> !it.get(1).isRunning());
            var header = new ConsumerGroupHeader("G");
            await().until(
                            () ->
                                    WireJson.read(
                                                            broker.call(
                                                                            RequestCode
                                                                                    .GET_DEAD_LETTER_STATES,
                                                                            header)
                                                                    .body(),
                                                            LetterQueue.class)
                                                    .count(LetterState.REDRIVEN)
                                            == LETTERS);
            broker.restart();

            assertEquals(complete, ended.get(0));
            assertTrue(ended.get(1).complete());
            assertEquals(LETTERS, ended.get(1).sent());
            assertEquals(ended, list(broker));
            assertEquals(
                    IntStream.range(0, LETTERS).boxed().toList(),
                    broker.pull("T", 0, 0).messages().stream()
                            .map(copy -> (int) copy.body()[0])
                            .toList());
        }
    }

    /** The second redrive has recorded two copies, and made four more. */
    private RedriveStatus writeAsTheOldRelease() {
        StoreConfig config = BrokerFixture.config(directory).store();
        try (MessageStore store =
                MessageStore.open(config, ArrivalListener.NONE, Clock.SYSTEM).start()) {
            for (byte i = 0; i < LETTERS; i++) {
                store.append(
                        AppendRequest.internal(DEAD_LETTERS, HOST, 1, new byte[] {i}, new byte[0]));
            }
            BrokerFixture.get(store.dispatched().reach(store.offsets().max()));
            var journal = new RedriveJournal(store, HOST);
            var order = new RedriveOrder("G", DeadLetterFilter.ALL, "T", 1000, false);
            var complete = new RedriveStatus(1, order, "here", 1, 2, true, 0, 0, 0, 0, 0, "");
            journal.append(complete);
            for (int i = 0; i < 6; i++) {
                if (i == 2) {
                    journal.append(
                            new RedriveStatus(
                                    2,
                                    order,
                                    "here",
                                    store.now(),
                                    0,
                                    false,
                                    2,
                                    LETTERS,
                                    store.offsets().max(),
                                    2,
                                    0,
                                    ""));
                }
                copy(store, i);
            }
            return complete;
        }
    }

    private static void copy(MessageStore store, long queueOffset) {
        try (MappedSlice slice =
                store.record(store.physicalOffset(DEAD_LETTERS, 0, queueOffset)).orElseThrow()) {
            SourceRecord letter = SourceRecord.of(slice);
            Copy copy =
                    Copy.of(letter, "T", 0)
                            .with(PropertyKeys.REDRIVEN_FROM, DEAD_LETTERS)
                            .with(PropertyKeys.REDRIVEN_MESSAGE_ID, letter.offsetId());
            new MessageCopier(store, HOST, topic -> 1, topic -> QueueLayout.PLAIN)
                    .append(copy, new AppendReceipt());
        }
    }

    private static List<RedriveStatus> list(BrokerFixture broker) {
        var header = new RedriveRequestHeader(RedriveRequestHeader.STATUS, "G");
        return WireJson.read(
                        broker.call(RequestCode.REDRIVE_DEAD_LETTERS, header).body(),
                        RedriveList.class)
                .redrives();
    }
}
