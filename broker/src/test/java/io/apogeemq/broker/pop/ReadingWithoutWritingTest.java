package io.apogeemq.broker.pop;

import static io.apogeemq.broker.pop.Popper.awaitThat;
import static io.apogeemq.broker.pop.Popper.bodies;
import static io.apogeemq.remoting.code.ResponseCode.SUCCESS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import io.apogeemq.store.RefusingFiles;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Groups that the broker has never seen consume in every way while it can store nothing. */
@Live
class ReadingWithoutWritingTest {
    @TempDir Path directory;

    @Test
    void groupsConsumeOnAFullDisk() {
        RefusingFiles disk = new RefusingFiles();
        try (BrokerFixture broker = new BrokerFixture(disk, directory)) {
            Popper.of(broker, "T", 1).send(0, "a", "b");
            Popper.of(broker, "Filler", 1);
            disk.fillDisk();
            try {
                for (int bytes : new int[] {400_000, 4000, 1}) {
                    awaitThat(
                            () -> IntStream.range(0, 100).anyMatch(i -> isRefused(broker, bytes)));
                }

                consumeInEveryWay(broker);
            } finally {
                disk.heal();
            }
        }
    }

    @Test
    void keysKeepTheirOrderOnAFailedDisk() {
        RefusingFiles disk = new RefusingFiles();
        try (BrokerFixture broker =
                new BrokerFixture(disk, directory, "flushDiskType=SYNC_FLUSH")) {
            Popper group = Popper.of(broker, "T", 1);
            group.setGroup("'attributes':{'+order':'key'}");
            group.send(0, "a", "b");
            Popper.of(broker, "Filler", 1);
            disk.fail(RefusingFiles.Operation.FORCE, path -> true, "Input/output error");
            disk.fail(RefusingFiles.Operation.FORCE_MAP, path -> true, "Input/output error");
            try {
                awaitThat(() -> isRefused(broker, 1));

                group.fail(group.next().get(0));
                List<PoppedMessage> again = group.next();
                assertEquals(List.of("a"), bodies(again));
                group.ackAll(again);
                assertEquals(List.of("b"), bodies(group.next()));
            } finally {
                disk.heal();
            }
        }
    }

    @Test
    void groupsConsumeAfterTheDiskHasFailed() {
        RefusingFiles disk = new RefusingFiles();
        try (BrokerFixture broker =
                new BrokerFixture(disk, directory, "flushDiskType=SYNC_FLUSH")) {
            Popper.of(broker, "T", 1).send(0, "a", "b");
            Popper.of(broker, "Filler", 1);
            disk.fail(RefusingFiles.Operation.FORCE, path -> true, "Input/output error");
            disk.fail(RefusingFiles.Operation.FORCE_MAP, path -> true, "Input/output error");
            try {
                awaitThat(() -> isRefused(broker, 1));

                consumeInEveryWay(broker);
            } finally {
                disk.heal();
            }
        }
    }

    @Test
    void groupsConsumeWhileSendsAreRefusedForLackOfASlave() {
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            Popper.of(broker, "T", 1).send(0, "a", "b");
        }
        try (BrokerFixture broker =
                new BrokerFixture(directory, "brokerRole=SYNC_MASTER", "minInSyncReplicas=2")) {
            assertNotEquals(SUCCESS, broker.send("T", 0).code());

            consumeInEveryWay(broker);
        }
    }

    private static boolean isRefused(BrokerFixture broker, int bytes) {
        return broker.send("Filler", 0, "", new byte[bytes]).code() != SUCCESS;
    }

    private static void consumeInEveryWay(BrokerFixture broker) {
        pull(new Popper(broker, "Pulling", "T"));
        pop(new Popper(broker, "Plain", "T"), false);
        pop(new Popper(broker, "Orderly", "T"), true);
    }

    private static void pull(Popper group) {
        group.tell(
                RequestCode.HEART_BEAT,
                "{'clientID':'c','consumerDataSet':[{'groupName':'Pulling','consumeType':'CONSUME_PASSIVELY','messageModel':'CLUSTERING',"
                        + "'consumeFromWhere':'CONSUME_FROM_LAST_OFFSET','subscriptionDataSet':[{'topic':'T','subString':'*'}]}]}");
        group.admin(RequestCode.GET_CONSUMER_LIST_BY_GROUP, "consumerGroup", "Pulling");
        byte[] locked =
                group.tell(
                                RequestCode.LOCK_BATCH_MQ,
                                "{'consumerGroup':'Pulling','clientId':'c','mqSet':[{'topic':'T','brokerName':'brk-a','queueId':0}]}")
                        .body();
        assertTrue(new String(locked, StandardCharsets.UTF_8).contains("brk-a"));
        assertEquals(0, group.committed(0));
        assertEquals(2, group.broker().pull("T", 0, 0).messages().size());
        group.admin(
                RequestCode.UPDATE_CONSUMER_OFFSET,
                "consumerGroup",
                "Pulling",
                "topic",
                "T",
                "queueId",
                0,
                "commitOffset",
                2);
        assertEquals(2, group.committed(0));
    }

    private static void pop(Popper group, boolean isOrderly) {
        List<PoppedMessage> popped = group.next("order", isOrderly);
        assertEquals(List.of("a", "b"), bodies(popped));
        assertEquals(List.of(), group.pop("order", isOrderly));
        group.ackAll(popped.subList(0, 1));
        group.fail(popped.get(1));

        List<PoppedMessage> again = group.next("order", isOrderly);

        assertEquals(List.of("b"), bodies(again));
        assertEquals(1, again.get(0).message().reconsumeTimes());
        group.ackAll(again);
        awaitThat(() -> group.committed(0) == 2);
    }
}
