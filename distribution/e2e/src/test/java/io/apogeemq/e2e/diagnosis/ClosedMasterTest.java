package io.apogeemq.e2e.diagnosis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.Inspections;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.common.Live;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.replication.BrokerGroup;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.ForeignRequests;
import io.apogeemq.remoting.command.LanguageCode;
import io.apogeemq.remoting.protocol.Forwarded;
import io.apogeemq.remoting.protocol.retry.ConsumerSendMsgBackRequestHeader;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The backlog of a master with brokerPermission=4 begins with a message that always fails. */
@Live
class ClosedMasterTest {
    private static final String RETRIES = "%RETRY%G";
    private static final String NO_DELAY = "messageDelayLevel=0s";

    @TempDir Path directory;
    private BrokerGroup servers;
    private Patient patient;

    /** The restart ends the grace for old routes. */
    @BeforeEach
    void start() {
        servers = new BrokerGroup(directory);
        patient = new Patient(servers.nameServers());
        servers.start("a", "brokerName=a", NO_DELAY);
        servers.start("b", "brokerName=b", NO_DELAY);
        patient.createTopic("Orders", 1, "a");
        patient.createTopic(RETRIES, 1, "a");
        patient.send("Orders", "poison");
        patient.send("Orders", 3);
        servers.stop("a");
        servers.start("a", "brokerName=a", NO_DELAY, "brokerPermission=4");
    }

    @AfterEach
    void stop() {
        patient.close();
        servers.close();
    }

    @Test
    void itTakesRetriesIfTheGroupIsOnNoOtherMaster() {
        awaitWritable("a");

        consumeAll();

        assertEquals(1, stored("a", RETRIES));
    }

    @Test
    void itLeavesRetriesToAnOpenMasterUntilThatClosesToo() {
        patient.createTopic(RETRIES, 1, "b");
        awaitWritable("b");
        consumeAll();
        assertEquals(0, stored("a", RETRIES));

        patient.operate("updateBrokerConfig -c Cluster -k brokerPermission -v 4");
        awaitWritable("a", "b");
    }

    /** Apache's orderly consumers give a message up by a send to their retry topic, and so need its route. */
    @Test
    void wipingTheWritePermissionLeavesARetryTopicThatNobodyElseTakes() {
        patient.operate("updateBrokerConfig -c Cluster -k brokerPermission -v 6");
        patient.operate("wipeWritePerm -b a");
        assertEquals(List.of("a"), writable());

        patient.createTopic(RETRIES, 1, "b");
        awaitWritable("b");

        patient.operate("wipeWritePerm -b b");
        assertEquals(List.of("a", "b"), writable());
    }

    @Test
    void aRetryTopicThatIsReadOnlyItselfStillTakesWhatItsGroupGivesUp() {
        patient.operate("updateBrokerConfig -c Cluster -k brokerPermission -v 6");
        patient.operate("updateSubGroup -c Cluster -g G");
        patient.operate(
                "updateTopicPerm -b "
                        + patient.admin().cluster().master("a").address()
                        + " -t "
                        + RETRIES
                        + " -p 4");
        servers.stop("a");
        servers.start("a", "brokerName=a", NO_DELAY);
        awaitWritable("a");

        patient.send(RETRIES, "given up");

        assertEquals(1, stored("a", RETRIES));
    }

    @Test
    void besideAnOpenMasterItTakesDeadLettersAndTheRetriesOfGoAndCpp() {
        patient.createTopic(RETRIES, 1, "b");
        awaitWritable("b");
        long offset =
                patient.admin()
                        .reader("Orders")
                        .pull(new MessageQueue("Orders", "a", 0), 0, 1)
                        .messages()
                        .get(0)
                        .physicalOffset();
        var retry = new ConsumerSendMsgBackRequestHeader(offset, "G", 0, "", "Orders", false, 16);
        var dead = new ConsumerSendMsgBackRequestHeader(offset, "G", -1, "", "Orders", false, 16);
        CommandHeader relayed =
                out -> {
                    retry.write(out);
                    out.put(Forwarded.LANGUAGE, LanguageCode.CPP.code());
                };

        assertEquals(ResponseCode.NO_PERMISSION, sendBack(LanguageCode.JAVA, retry));
        assertEquals(ResponseCode.SUCCESS, sendBack(LanguageCode.JAVA, dead));
        assertEquals(ResponseCode.SUCCESS, sendBack(LanguageCode.GO, retry));
        assertEquals(ResponseCode.SUCCESS, sendBack(LanguageCode.CPP, retry));
        assertEquals(ResponseCode.SUCCESS, sendBack(LanguageCode.JAVA, relayed));
        assertEquals(1, stored("a", "%DLQ%G"));
        Deadline.await(() -> stored("a", RETRIES) == 3, () -> "a retry is missing");
    }

    @Test
    void itsRetryTopicsDoNotMakeItCountAsOpen() {
        awaitWritable("a");

        servers.stop("a");

        var inspections = new Inspections(patient.admin().connections(), Deadline.LONG);
        Deadline.await(
                () -> !inspections.goneAt(servers.nameServers()).names().isEmpty(),
                () -> "it is not gone");
        assertTrue(inspections.goneAt(servers.nameServers()).names().get(0).wasClosed());
    }

    private void consumeAll() {
        patient.start(
                patient.member("G")
                        .subscribe("Orders")
                        .maxRetries(1)
                        .listener(
                                message ->
                                        new String(message.body(), StandardCharsets.UTF_8)
                                                        .equals("poison")
                                                ? ConsumeResult.RETRY_LATER
                                                : ConsumeResult.SUCCESS));
        Deadline.await(
                () ->
                        patient.admin().topics().findRoute("%DLQ%G").isPresent()
                                && patient.admin().backlog().ofGroup("G", "Orders").total().behind()
                                        == 0,
                () -> "the group is stuck");
    }

    private long stored(String brokerName, String topic) {
        var cluster = patient.admin().cluster();
        return cluster.contents(cluster.master(brokerName).address()).nextOffset(topic, 0);
    }

    private void awaitWritable(String... brokerNames) {
        Deadline.await(
                () -> writable().equals(List.of(brokerNames)), () -> "writable on " + writable());
    }

    private List<String> writable() {
        return patient.admin().topics().findRoute(RETRIES).stream()
                .flatMap(it -> it.queueDatas().stream())
                .filter(it -> QueuePermission.isWritable(it.perm()))
                .map(QueueData::brokerName)
                .sorted()
                .toList();
    }

    private int sendBack(LanguageCode language, CommandHeader header) {
        var request = ForeignRequests.from(language, RequestCode.CONSUMER_SEND_MSG_BACK, header);
        try (var client =
                new RemotingClient(
                        ClientConfig.DEFAULT,
                        servers.loops(),
                        ProcessorTable.NONE,
                        ConnectionListener.NONE)) {
            return Response.take(
                            client.call(
                                            patient.admin().cluster().master("a").address(),
                                            request,
                                            Deadline.LONG)
                                    .join())
                    .code();
        }
    }
}
