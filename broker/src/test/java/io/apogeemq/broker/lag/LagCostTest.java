package io.apogeemq.broker.lag;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.lag.GetLagRequestHeader;
import io.apogeemq.remoting.protocol.lag.GroupSummaries;
import io.apogeemq.remoting.protocol.lag.GroupSummary;
import io.apogeemq.remoting.protocol.lag.Symptom;
import io.apogeemq.remoting.protocol.topic.TopicHeader;
import io.apogeemq.store.ForwardingFile;
import io.apogeemq.store.file.ForwardingFiles;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a look at all groups reads, when each has a backlog in every queue. */
@Live
class LagCostTest {
    private static final int GROUPS = 5;
    private static final int QUEUES = 4;
    private static final long HOUR = Duration.ofHours(1).toMillis();

    @TempDir Path directory;
    private final AtomicInteger queueReads = new AtomicInteger();
    private final AtomicInteger logReads = new AtomicInteger();
    private BrokerFixture broker;

    /** Counts the reads that are made for the lag, whatever else the broker does meanwhile. */
    private final class Counting extends ForwardingFiles {
        Counting() {
            super(StoreFiles.onDisk());
        }

        @Override
        public StoreFile open(Path path) throws IOException {
            return counted(super.open(path), path);
        }

        @Override
        public StoreFile create(Path path) throws IOException {
            return counted(super.create(path), path);
        }

        private StoreFile counted(StoreFile file, Path path) {
            AtomicInteger reads = path.toString().contains("commitlog") ? logReads : queueReads;
            return new ForwardingFile(file) {
                @Override
                public int read(ByteBuffer target, long position) throws IOException {
                    if (Stream.of(Thread.currentThread().getStackTrace())
                            .map(StackTraceElement::getClassName)
                            .anyMatch(it -> it.contains(".lag.") && !it.contains("Test"))) {
                        reads.incrementAndGet();
                    }
                    return super.read(target, position);
                }
            };
        }
    }

    /** The last queue has the oldest message, and each earlier one is an hour younger. */
    @BeforeEach
    void fill() {
        broker = new BrokerFixture(new Counting(), directory);
        for (int id = QUEUES - 1; id >= 0; id--) {
            for (int i = 0; i < GROUPS; i++) {
                var group = new GroupDriver(broker, "G" + i);
                if (id == QUEUES - 1) {
                    broker.createTopic("T" + i, QUEUES, 6);
                    group.create();
                }
                broker.send(
                        "T" + i, id, "", new byte[10_000]); // keeps the records on different pages
                broker.awaitVisible("T" + i, id, 1);
                group.fill("T" + i, id, 2);
                group.commit("T" + i, id, 1);
            }
            broker.skip(Duration.ofHours(1));
        }
        broker.restart();
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void theFirstLookReadsOneRecordOfEachBacklogAndLaterOnesNothing() {
        lookAtAll();
        assertTrue(logReads.getAndSet(0) <= GROUPS + 1); // one more for the age of the log

        assertEquals(GROUPS * QUEUES, queueReads.getAndSet(0));

        lookAtAll();
        assertEquals(0, queueReads.get());
        assertTrue(logReads.get() <= 1);
    }

    @Test
    void theAgeFollowsTheGroupInBothDirections() {
        var group = new GroupDriver(broker, "G0");
        assertEquals(4, hoursOfFirstGroup());

        group.commit("T0", 3, 3);
        assertEquals(3, hoursOfFirstGroup());

        group.fill("T0", 3, 1);
        assertEquals(3, hoursOfFirstGroup());

        group.ask(
                RequestCode.INVOKE_BROKER_TO_RESET_OFFSET,
                out -> {
                    out.put("topic", "T0");
                    out.put("group", "G0");
                    out.put("timestamp", "1");
                    out.put("isForce", "true");
                });
        assertEquals(4, hoursOfFirstGroup());
    }

    @Test
    void aTopicThatIsCreatedAgainHasNoOldMessages() {
        var group = new GroupDriver(broker, "G0");
        assertEquals(4, hoursOfFirstGroup());

        group.ask(RequestCode.DELETE_TOPIC_IN_BROKER, new TopicHeader("T0"));
        broker.createTopic("T0", QUEUES, 6);
        group.fill("T0", 3, 2);
        group.commit("T0", 3, 1);

        assertEquals(0, hoursOfFirstGroup());
    }

    private long hoursOfFirstGroup() {
        return summaries().get(0).lag().oldestAgeMillis().orElseThrow() / HOUR;
    }

    private void lookAtAll() {
        assertEquals(
                GROUPS,
                summaries().stream()
                        .filter(it -> it.symptoms().contains(Symptom.NO_MEMBER))
                        .count());
        new GroupDriver(broker, "").ask(RequestCode.INSPECT_BROKER, CommandHeader.EMPTY);
        broker.broker().metrics().collect(any -> {});
    }

    private List<GroupSummary> summaries() {
        byte[] body =
                broker.call(RequestCode.LIST_GROUP_SUMMARIES, GetLagRequestHeader.of("", ""))
                        .body();
        return WireJson.read(body, GroupSummaries.class).groups();
    }
}
