package io.apogeemq.broker.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.remoting.access.RequestSignature;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.replica.AttachReplicaRequestHeader;
import io.apogeemq.remoting.protocol.topic.CreateTopicRequestHeader;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who gets an answer on the replication port. */
@Live
class ReplicaGateTest {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final Credentials INNER = new Credentials("servers", "the-secret");
    private static final byte[] OF_ROCKETMQ = new byte[Long.BYTES];

    @TempDir Path directory;
    private BrokerFixture broker;

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void onlyAFreshProofOfOneOfTheTwoSecretsOpensThePort() throws IOException {
        startGuarded(
                "innerClientSecondCredentials={\"accessKey\":\"servers\",\"secretKey\":\"the-second\"}");
        long ticket = ticket();
        byte[] proof = TicketProof.of(ticket, INNER.secretKey());

        assertFalse(isAnswered(OF_ROCKETMQ));
        assertFalse(isAnswered(greeting(ticket)));
        assertFalse(isAnswered(greeting(ticket, TicketProof.of(ticket, "a guess"))));
        assertTrue(isAnswered(greeting(ticket, proof)), "refusals have not used the ticket up");
        assertFalse(isAnswered(greeting(ticket, proof)), "the same bytes again");
        long next = ticket(); // by the same signed request as before
        assertFalse(isAnswered(greeting(next, proof)), "an earlier proof");
        assertTrue(isAnswered(greeting(next, TicketProof.of(next, "the-second"))));
    }

    @Test
    void aTrustedAddressNeedsNoProof() throws IOException {
        startGuarded("trustedServerAddresses=127.0.0.1");

        assertTrue(isAnswered(OF_ROCKETMQ));
        assertTrue(isAnswered(greeting(ticket())));
    }

    @Test
    void nobodyIsRefusedWhileAccessControlOnlyLogs() throws IOException {
        startGuarded("accessLogOnly=true");

        assertTrue(isAnswered(OF_ROCKETMQ));
        long ticket = ticket();
        assertTrue(isAnswered(greeting(ticket, TicketProof.of(ticket, "a guess"))));
    }

    @Test
    void withoutAccessControlOnlyAdminAddressesGetTheLog() throws IOException {
        broker = new BrokerFixture(directory, "adminAddresses=192.0.2.1");

        assertFalse(isAnswered(OF_ROCKETMQ));
    }

    @Test
    void silentConnectionsKeepNoSlaveOut() throws IOException {
        startGuarded();
        List<Socket> silent = new ArrayList<>();
        try {
            for (int i = 0; i < 40; i++) {
                silent.add(connect());
            }
            long ticket = ticket();

            assertTrue(isAnswered(greeting(ticket, TicketProof.of(ticket, INNER.secretKey()))));
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }

    private void startGuarded(String... more) {
        Stream<String> usual =
                Stream.of(
                        "authenticationEnabled=true",
                        "innerClientAuthenticationCredentials={\"accessKey\":\"servers\",\"secretKey\":\"the-secret\"}");
        broker =
                new BrokerFixture(
                        directory, Stream.concat(usual, Stream.of(more)).toArray(String[]::new));
        // With a record in the log, an admitted replica need not wait for a heartbeat.
        var topic =
                new CreateTopicRequestHeader(
                        "T", "TBW102", 1, 1, 6, "SINGLE_TAG", 0, false, "", false);
        signed(RequestCode.UPDATE_AND_CREATE_TOPIC, topic);
    }

    private Answer signed(int code, CommandHeader header) {
        Answer answer =
                broker.call(RequestSignature.sign(RemotingCommand.request(code, header), INNER));
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        return answer;
    }

    private long ticket() {
        var header =
                new AttachReplicaRequestHeader(
                        "SampleCluster", "brk-a", 1, "127.0.0.1:1", 0, 0, true);
        Answer answer = signed(RequestCode.ATTACH_REPLICA, header);
        assertEquals("true", answer.fields().get("takesProof"));
        return Long.parseLong(answer.fields().get("ticket"));
    }

    private static byte[] greeting(long ticket) {
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(StreamFormat.GREETING)
                .putLong(ticket)
                .array();
    }

    private static byte[] greeting(long ticket, byte[] proof) {
        return ByteBuffer.allocate(2 * Long.BYTES + proof.length)
                .putLong(StreamFormat.GREETING_WITH_PROOF)
                .putLong(ticket)
                .put(proof)
                .array();
    }

    private boolean isAnswered(byte[] greeting) throws IOException {
        try (Socket socket = connect()) {
            socket.getOutputStream().write(greeting);
            return socket.getInputStream().read() >= 0;
        } catch (SocketException reset) {
            return false;
        }
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket("127.0.0.1", broker.broker().port() + 1);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket;
    }
}
