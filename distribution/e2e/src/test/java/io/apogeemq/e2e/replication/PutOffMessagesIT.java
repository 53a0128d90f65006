package io.apogeemq.e2e.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.message.BatchEncoder;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.Readiness;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.lag.Lag;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import io.apogeemq.remoting.protocol.pop.AckMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.ChangeInvisibleTimeRequestHeader;
import io.apogeemq.remoting.protocol.pop.PopMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import io.apogeemq.remoting.protocol.pop.Receipt;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** A group puts off five million mails on brokers with a heap of 256 MiB. Then the master is killed. */
@Nightly
class PutOffMessagesIT {
    private static final Path ROOT = Install.folderFor(PutOffMessagesIT.class);
    private static final String JAVA_OPTIONS = "-Xmx256m";
    private static final int MAILS = Integer.getInteger("shelf.mails", 5_000_000);
    private static final int QUEUES = 4;
    private static final int BATCH = 1000;
    private static final long HOUR = 3_600_000;

    private final List<ServerProcess> servers = new ArrayList<>();
    private final List<Receipt> sample = new ArrayList<>();
    private AdminClient admin;
    private ServerProcess master;
    private ServerProcess slave;

    @AfterEach
    void stop() {
        servers.forEach(ServerProcess::close);
        admin.close();
    }

    @Test
    void theyHoldUpNothingAndTheirReceiptsOutlastTheMaster() {
        start("same", Install.shared());
        putOffAndFailOver();

        assertEquals(MAILS, lag().waitingRetries().orElseThrow());
        for (Receipt receipt : sample.subList(1, sample.size())) {
            succeed(change(receipt, 2 * HOUR));
            succeed(
                    call(
                            RemotingCommand.request(
                                    RequestCode.ACK_MESSAGE,
                                    AckMessageRequestHeader.of("P", "Mails", receipt, true))));
        }
        succeed(change(sample.get(0), 0));
        assertEquals(
                List.of(1),
                pop("Mails").stream().map(it -> it.message().reconsumeTimes()).toList());
        assertEquals(MAILS - sample.size(), lag().waitingRetries().orElseThrow());
        assertEquals(0, lag().ready());
        assertEquals(List.of(), master.logged("ERROR"));
    }

    @Test
    @EnabledIfSystemProperty(named = RollingUpgradeIT.OLD_ARCHIVE, matches = ".+")
    void aSlaveOfAnEarlierReleaseLosesNone() {
        start(
                "mixed",
                Install.in(
                        ROOT.resolve("old"),
                        Path.of(System.getProperty(RollingUpgradeIT.OLD_ARCHIVE))));
        putOffAndFailOver();

        assertEquals(MAILS, lag().ready() + lag().waitingRetries().orElseThrow());
        assertTrue(master.logged("WARN").stream().noneMatch(it -> it.contains("leases")));
    }

    private void start(String name, Install ofSlave) {
        Path folder = ROOT.resolve(name);
        Install ours = Install.shared();
        String names =
                started(ServerProcess.namesrv(ours, folder.resolve("namesrv"), JAVA_OPTIONS))
                        .address();
        admin = AdminClient.connect(names);
        ServerProcess controller =
                started(
                        ServerProcess.controller(
                                Host.LOCAL, ours, folder.resolve("controller"), JAVA_OPTIONS));
        Map<String, String> settings =
                Map.of(
                        "enableControllerMode",
                        "true",
                        "controllerAddr",
                        controller.address(),
                        "brokerIP2",
                        "127.0.0.1",
                        "flushConsumerOffsetInterval",
                        "1000");
        master =
                started(
                        ServerProcess.broker(
                                ours, folder.resolve("a/group"), names, settings, JAVA_OPTIONS));
        new Readiness(admin).await(master.address(), 0);
        slave =
                started(
                        ServerProcess.broker(
                                ofSlave, folder.resolve("b/group"), names, settings, JAVA_OPTIONS));
        new Readiness(admin).await(master.address(), 1);
        admin.topics().update(master.address(), TopicConfig.of("Mails", QUEUES, QUEUES, 6), "");
        admin.topics().update(master.address(), TopicConfig.of("Alerts", 1, 1, 6), "");
    }

    private ServerProcess started(ServerProcess server) {
        servers.add(server);
        return server;
    }

    private void putOffAndFailOver() {
        for (int batch = 0; batch < MAILS / BATCH; batch++) {
            send("Mails", batch % QUEUES, BATCH);
        }
        for (int done = 0; done < MAILS; ) {
            List<CompletableFuture<RemotingCommand>> answers = new ArrayList<>();
            for (PoppedMessage mail : pop("Mails")) {
                answers.add(change(mail.receipt(), HOUR));
                if (done++ % (MAILS / 200) == 0) {
                    sample.add(mail.receipt());
                }
            }
            answers.forEach(PutOffMessagesIT::succeed);
        }
        send("Alerts", 0, 10);
        until(
                () ->
                        admin.growth().topic(master.address(), "Alerts").orElseThrow().messages()
                                == 10);
        assertEquals(10, pop("Alerts").size());
        assertEquals(MAILS, lag().waitingRetries().orElseThrow());
        assertEquals(List.of(), master.logged("ERROR"));

        // The last leases are recorded together with all that has changed before.
        Path leases = slave.folder().resolve("store/config/popLeases.json");
        until(() -> Files.readString(leases).contains("Alerts@P"));
        master.kill();
        master = slave;
        until(
                () ->
                        admin.cluster().haStatus(master.address()).isMaster()
                                && lag().waitingRetries().isPresent());
    }

    private void send(String topic, int queueId, int count) {
        var batch = new BatchEncoder(32 * count);
        for (int i = 0; i < count; i++) {
            batch.begin(0, new byte[1]);
            batch.end();
        }
        var header =
                new SendMessageRequestHeader(
                        "P", topic, "TBW102", 1, queueId, 0, 0, 0, 0, false, -1, true, "");
        succeed(
                call(
                        RemotingCommand.request(
                                RequestCode.SEND_BATCH_MESSAGE,
                                header.asV2(""),
                                Arrays.copyOf(batch.buffer(), batch.length()))));
    }

    private List<PoppedMessage> pop(String topic) {
        var header =
                new PopMessageRequestHeader(
                        "P", topic, -1, 32, HOUR, 20_000, 0, 0, "", "", false, "", false);
        RemotingCommand answer =
                call(RemotingCommand.request(RequestCode.POP_MESSAGE, header)).join();
        try {
            assertEquals(0, answer.code(), answer::remark);
            return PoppedMessage.allOf(answer, "any");
        } finally {
            answer.release();
        }
    }

    private CompletableFuture<RemotingCommand> change(Receipt receipt, long millis) {
        return call(
                RemotingCommand.request(
                        RequestCode.CHANGE_MESSAGE_INVISIBLETIME,
                        ChangeInvisibleTimeRequestHeader.of("P", "Mails", receipt, millis)));
    }

    private Lag lag() {
        return Lag.sum(
                admin.backlog().onBroker(master.address(), "P", "").stream().map(TopicLag::lag));
    }

    private CompletableFuture<RemotingCommand> call(RemotingCommand request) {
        return admin.connections().call(master.address(), request, Deadline.LONG);
    }

    private static void succeed(CompletableFuture<RemotingCommand> call) {
        RemotingCommand answer = call.join();
        assertEquals(0, answer.code(), answer::remark);
        answer.release();
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(Deadline.LONG).ignoreExceptions().until(condition);
    }
}
