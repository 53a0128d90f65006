package io.apogeemq.gateway;

import static io.apogeemq.gateway.Stubs.message;
import static org.junit.jupiter.api.Assertions.assertEquals;

import apache.rocketmq.v2.MessagingServiceGrpc;
import io.apogeemq.admin.cluster.ClusterWatch;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.admin.diagnosis.doctor.Doctor;
import io.apogeemq.admin.diagnosis.finding.Verdict;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.grpc.Gateway;
import io.apogeemq.remoting.protocol.inspect.Refused;
import io.apogeemq.server.GrpcStart;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Walks the RPCs and the places where a gRPC call is refused, and finds each in the doctor. */
@Live
@GateOnly
class GatewayRefusalWalkTest {
    private GatewayCluster cluster;
    private Gateway gateway;
    private Stubs client;
    private Doctor doctor;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = new GatewayCluster(directory, Credentials.NONE);
        BrokerServer broker =
                cluster.master("a", "maxMessageSize=2000", "autoCreateTopicEnable=false");
        cluster.topic("T", 1, broker);
        gateway = GrpcStart.open(broker, cluster.servers.loops());
        gateway.start().join();
        client = new Stubs(gateway);
        doctor = new Doctor(new ClusterWatch(cluster.admin, new Fanout()), Duration.ZERO);
    }

    @AfterEach
    void stop() {
        client.close();
        gateway.close();
        cluster.close();
    }

    @Test
    void everyRpcOfTheProtocolWhetherItIsOfferedOrNot() {
        client.headers.discardAll(Stubs.key("x-mq-client-id"));

        for (var method : MessagingServiceGrpc.getServiceDescriptor().getMethods()) {
            assertFound(
                    () -> callEmpty(method), "refused " + method.getBareMethodName() + " 3 times");
        }
    }

    @Test
    void whatAHandlerOrTheBrokerRefuses() {
        assertFound(
                () -> client.trySend(message("T", "x".repeat(3000))),
                "MESSAGE_BODY_TOO_LARGE (topic T",
                client.id);
        assertFound(() -> client.trySend(message("Absent", "x")), "TOPIC_NOT_FOUND (topic Absent");
        assertFound(
                () -> client.receive(Stubs.receiving("no group", "T", "a")),
                "ILLEGAL_CONSUMER_GROUP (topic T, group no group");
        assertFound(
                () -> client.deadLetter("G", "T", "wrong", "id"),
                "INVALID_RECEIPT_HANDLE (topic T, group G");
    }

    @Test
    void whatOnlyTheStatusOfAnOrdinaryResponseRefuses() {
        client.send(message("T", "x"));
        String handle = Stubs.handle(client.receive(Stubs.receiving("G", "T", "a"), 1).get(0));

        assertFound(
                () -> client.ack("G", "T", "wrong"),
                "AckMessage 3 times with INVALID_RECEIPT_HANDLE");
        assertFound(
                () -> client.change("G", "T", handle, Duration.ofDays(1).toMillis()),
                "ILLEGAL_INVISIBLE_TIME (topic T, group G");
    }

    @Test
    void whatGrpcItselfRefuses() {
        assertFound(
                () -> client.trySend(message("T", "x".repeat(3 << 20))),
                "SendMessage 3 times with RESOURCE_EXHAUSTED",
                "127.0.0.1");
        assertFound(
                () ->
                        client.call()
                                .withCompression("gzip")
                                .sendMessage(Stubs.request(message("T", "x"))),
                "SendMessage 3 times with UNIMPLEMENTED");
    }

    @Test
    void aLookupBeforeTheFirstUseOfATopicIsOnlyANote() {
        assertFound(() -> client.route("Later"), "QueryRoute", "topic Later");
        assertFound(() -> client.assignment("G", "Later"), "QueryAssignment", "topic Later");

        assertEquals(Verdict.HEALTHY, doctor.examine().verdict(), () -> said().toString());
    }

    private <Q, R> void callEmpty(MethodDescriptor<Q, R> method) {
        Q empty =
                ((MethodDescriptor.PrototypeMarshaller<Q>) method.getRequestMarshaller())
                        .getMessagePrototype();
        ClientCalls.blockingUnaryCall(
                client.channel,
                method,
                CallOptions.DEFAULT.withDeadlineAfter(Deadline.LONG),
                empty);
    }

    private void assertFound(Runnable refused, String... parts) {
        for (int i = 0; i < Refused.REPEATED; i++) {
            try {
                refused.run();
            } catch (StatusRuntimeException e) {
                // Some refusals have no response.
            }
        }
        Deadline.await(
                Duration.ofMillis(500),
                () -> said().stream().anyMatch(it -> Stream.of(parts).allMatch(it::contains)),
                () -> "no " + List.of(parts) + " in " + said());
    }

    private List<String> said() {
        return doctor.examine().findings().stream().map(it -> it.evidence(Locale.ENGLISH)).toList();
    }
}
