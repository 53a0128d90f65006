package io.apogeemq.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.AckMessageResponse;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.HeartbeatResponse;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.MessagingServiceGrpc.MessagingServiceStub;
import apache.rocketmq.v2.ReceiveMessageResponse;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.limits.Requests;
import io.apogeemq.e2e.limits.User;
import io.apogeemq.grpc.message.Times;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.transport.EventLoops;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assertions;

/**
 * The load of {@code measure-many-clients}. Each client has a connection of its own, joins a group, and keeps a
 * long poll open on each of its two topics. Then every topic gets a message. Any refusal ends the run.
 *
 * <p>Threads: one io thread serves all clients; the main thread starts them a few at a time.
 */
public final class MeasureManyClients {
    private static final int AT_ONCE = 100;
    private static final int QUEUES = 4;
    private static final int POLL_MILLIS = 30_000;
    private static final int HEARTBEAT_SECONDS = 30;

    private final EventLoops loops = new EventLoops("load-io", 1, EventLoops.Transport.NIO);
    private final CompletableFuture<Void> failure = new CompletableFuture<>();
    private final Set<String> consumed = ConcurrentHashMap.newKeySet();
    private final String broker;
    private final int grpcPort;

    private MeasureManyClients(String broker, int grpcPort) {
        this.broker = broker;
        this.grpcPort = grpcPort;
    }

    /** Takes the broker's address, its gRPC port, the number of clients, and a command to run at the end. */
    public static void main(String[] args) throws IOException, InterruptedException {
        new MeasureManyClients(args[0], Integer.parseInt(args[1])).run(Integer.parseInt(args[2]));
        List<String> whileConnected = List.of(args).subList(3, args.length);
        System.exit(new ProcessBuilder(whileConnected).inheritIO().start().waitFor());
    }

    private void run(int clients) {
        int third = clients / 3;
        int topics = 4 * third;
        User producer = connect();
        timed(
                "create %,d topics",
                topics, i -> succeeding(producer, Requests.createTopic("T" + i, QUEUES)));
        timed(
                "start %,d remoting consumers, two in a group",
                2 * third, i -> startRemoting(i / 2, i % 2));
        timed("start %,d gRPC consumers, one in a group", third, i -> startGrpc(third + i));
        timed("send to %,d topics", topics, i -> succeeding(producer, Requests.send("T" + i, 0)));
        Deadline.await(
                () -> consumed.size() == topics || failure.isDone(),
                () -> consumed.size() + " of " + topics + " messages");
        failure.getNow(null);
        System.out.printf("| messages consumed | %,d |%n", consumed.size());
    }

    private void timed(String what, int count, IntFunction<CompletableFuture<?>> step) {
        long start = System.nanoTime();
        for (int from = 0; from < count; from += AT_ONCE) {
            var steps =
                    IntStream.range(from, Math.min(count, from + AT_ONCE))
                            .mapToObj(step)
                            .toArray(CompletableFuture<?>[]::new);
            Stubs.soon(CompletableFuture.anyOf(failure, CompletableFuture.allOf(steps)));
        }
        System.out.printf("| " + what + " | %.1f s |%n", count, (System.nanoTime() - start) / 1e9);
    }

    private static List<String> topicsOf(int group) {
        return List.of("T" + 2 * group, "T" + (2 * group + 1));
    }

    private User connect() {
        return new User("load", broker, Machine.of(loops), 1);
    }

    private CompletableFuture<?> startRemoting(int group, int member) {
        User client = connect();
        List<String> topics = topicsOf(group);
        return repeated(
                        () ->
                                succeeding(
                                        client,
                                        Requests.consumer(
                                                "c" + group + '-' + member,
                                                "G" + group,
                                                2,
                                                topics::get,
                                                0)))
                .thenRun(() -> topics.forEach(topic -> pull(client, "G" + group, topic, 0)));
    }

    private void pull(User client, String group, String topic, long offset) {
        watched(
                client.ask(0, Requests.pull(group, topic, offset, "*", POLL_MILLIS))
                        .thenAccept(
                                answer -> {
                                    boolean isFound = answer.code() == ResponseCode.SUCCESS;
                                    assertTrue(
                                            isFound || answer.code() == ResponseCode.PULL_NOT_FOUND,
                                            answer.remark());
                                    if (isFound) {
                                        succeeding(client, Requests.commit(group, topic, 0))
                                                .thenRun(() -> consumed.add(topic));
                                    }
                                    pull(client, group, topic, isFound ? offset + 1 : offset);
                                }));
    }

    private CompletableFuture<?> succeeding(User client, RemotingCommand request) {
        return watched(
                client.ask(0, request)
                        .thenAccept(
                                it -> assertEquals(ResponseCode.SUCCESS, it.code(), it.remark())));
    }

    private CompletableFuture<?> startGrpc(int number) {
        String group = "G" + number;
        List<String> topics = topicsOf(number);
        var client =
                new Stubs(
                        NettyChannelBuilder.forAddress(new InetSocketAddress("127.0.0.1", grpcPort))
                                .eventLoopGroup(loops.group())
                                .channelType(NioSocketChannel.class)
                                .directExecutor()
                                .usePlaintext());
        watched(
                client.asConsumer(group, topics.get(0))
                        .end
                        .thenAccept(status -> Assertions.fail("telemetry ended: " + status)));
        MessagingServiceStub stub = MessagingServiceGrpc.newStub(client.channel);
        topics.forEach(topic -> receive(stub, group, topic));
        return repeated(
                () ->
                        call(
                                stub::heartbeat,
                                HeartbeatRequest.getDefaultInstance(),
                                (HeartbeatResponse it) ->
                                        Stubs.assertCode(Code.OK, it.getStatus())));
    }

    private void receive(MessagingServiceStub stub, String group, String topic) {
        var request =
                Stubs.receiving(group, topic, "broker-a")
                        .setLongPollingTimeout(Times.duration(POLL_MILLIS));
        call(
                        stub::receiveMessage,
                        request.build(),
                        (ReceiveMessageResponse it) -> {
                            if (it.hasMessage()) {
                                acknowledge(stub, group, topic, Stubs.handle(it.getMessage()));
                            } else if (it.hasStatus()
                                    && it.getStatus().getCode() != Code.MESSAGE_NOT_FOUND) {
                                Stubs.assertCode(Code.OK, it.getStatus());
                            }
                        })
                .thenRun(() -> receive(stub, group, topic));
    }

    private void acknowledge(MessagingServiceStub stub, String group, String topic, String handle) {
        var request =
                AckMessageRequest.newBuilder()
                        .setGroup(Stubs.named(group))
                        .setTopic(Stubs.named(topic));
        request.addEntriesBuilder().setReceiptHandle(handle);
        call(
                        stub::ackMessage,
                        request.build(),
                        (AckMessageResponse it) -> Stubs.assertCode(Code.OK, it.getStatus()))
                .thenRun(() -> consumed.add(topic));
    }

    private <Q, R> CompletableFuture<?> call(
            BiConsumer<Q, StreamObserver<R>> method, Q request, Consumer<R> check) {
        CompletableFuture<List<R>> end = new CompletableFuture<>();
        List<R> responses = new ArrayList<>();
        method.accept(
                request,
                new StreamObserver<>() {
                    @Override
                    public void onNext(R response) {
                        responses.add(response);
                    }

                    @Override
                    public void onError(Throwable cause) {
                        end.completeExceptionally(cause);
                    }

                    @Override
                    public void onCompleted() {
                        end.complete(responses);
                    }
                });
        return watched(end.thenAccept(all -> all.forEach(check)));
    }

    private CompletableFuture<?> repeated(Supplier<CompletableFuture<?>> heartbeat) {
        loops.group()
                .schedule(
                        () -> {
                            repeated(heartbeat);
                        },
                        HEARTBEAT_SECONDS,
                        TimeUnit.SECONDS);
        return heartbeat.get();
    }

    private CompletableFuture<?> watched(CompletableFuture<?> step) {
        return step.whenComplete(
                (done, cause) -> {
                    if (cause != null) {
                        failure.completeExceptionally(cause);
                    }
                });
    }
}
