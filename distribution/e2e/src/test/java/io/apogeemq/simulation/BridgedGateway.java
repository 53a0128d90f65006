package io.apogeemq.simulation;

import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.MessagingServiceGrpc.MessagingServiceBlockingStub;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.grpc.Gateway;
import io.apogeemq.grpc.GatewayConfig;
import io.apogeemq.remoting.access.ClientAddresses;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RemotingServer;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.transport.ConnectionOptions;
import io.apogeemq.remoting.transport.EventLoops;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The real gateway in front of simulated servers. Each of these gets a real port, whose requests the calling task
 * passes on while it waits for a gRPC call. Simulated time passes only then, so the gateway adds none.
 *
 * <p>Threads: confined to one task of the timeline. The gateway has real ones, so a seed does not fix every detail.
 */
final class BridgedGateway implements AutoCloseable {
    private static final Pattern ADDRESS = Pattern.compile("\\d+(\\.\\d+){3}:\\d+");
    private static final List<Integer> CODES =
            List.of(
                    RequestCode.GET_ROUTEINFO_BY_TOPIC,
                    RequestCode.GET_TOPIC_CONFIG,
                    RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG,
                    RequestCode.HEART_BEAT,
                    RequestCode.NOTIFICATION,
                    RequestCode.POP_MESSAGE,
                    RequestCode.POP_LITE_MESSAGE,
                    RequestCode.ACK_MESSAGE,
                    RequestCode.CHANGE_MESSAGE_INVISIBLETIME);

    private final RoutedClient client;
    private final EventLoops loops;
    private final Map<String, RemotingServer> ports = new HashMap<>(); // by simulated address
    private final BlockingQueue<Runnable> steps = new LinkedBlockingQueue<>();
    private final ExecutorService caller = Executors.newSingleThreadExecutor();
    private final Gateway gateway;
    private final ManagedChannel channel;

    /** @param home the simulated broker that it runs beside */
    BridgedGateway(RoutedClient client, EventLoops loops, String home) {
        this.client = client;
        this.loops = loops;
        List<String> nameServers = List.of(real(NameServer.ADDRESS));
        this.gateway =
                new Gateway(
                        new GatewayConfig(
                                new InetSocketAddress("127.0.0.1", 0),
                                () -> 1 << 20,
                                new GatewayConfig.Broker(real(home), real(home)),
                                () -> nameServers,
                                Credentials.NONE,
                                ClientAddresses.USUAL),
                        loops);
        gateway.start().join();
        var headers = new Metadata();
        headers.put(Metadata.Key.of("x-mq-client-id", Metadata.ASCII_STRING_MARSHALLER), "member");
        this.channel =
                NettyChannelBuilder.forAddress("127.0.0.1", gateway.port())
                        .usePlaintext()
                        .proxyDetector(address -> null)
                        .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                        .build();
    }

    <T> T call(Function<MessagingServiceBlockingStub, T> rpc) {
        var stub = MessagingServiceGrpc.newBlockingStub(channel).withDeadlineAfter(Deadline.LONG);
        return serveDuring(() -> rpc.apply(stub));
    }

    private <T> T serveDuring(Supplier<T> work) {
        CompletableFuture<T> result = CompletableFuture.supplyAsync(work, caller);
        var announced = result.whenComplete((value, failure) -> steps.add(() -> {}));
        try {
            while (!result.isDone()) {
                steps.take().run();
            }
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        return announced.join();
    }

    private String real(String simulated) {
        return "127.0.0.1:" + ports.computeIfAbsent(simulated, this::open).port();
    }

    private RemotingServer open(String simulated) {
        ProcessorTable.Builder table = ProcessorTable.builder();
        for (int code : CODES) {
            table.on(
                    code,
                    (request, reply) -> {
                        var copy =
                                RemotingCommand.request(
                                        code, request.fields().copy(), request.bodyBytes());
                        steps.add(() -> passOn(simulated, copy, reply));
                    });
        }
        var server =
                new RemotingServer(
                        new ServerConfig("127.0.0.1", List.of(0), 100, ConnectionOptions.DEFAULT),
                        loops,
                        table.build(),
                        ConnectionListener.NONE);
        server.start();
        return server;
    }

    private void passOn(String address, RemotingCommand request, Reply reply) {
        boolean isRoute = request.code() == RequestCode.GET_ROUTEINFO_BY_TOPIC;
        client.call(address, request)
                .ifPresentOrElse(
                        it ->
                                reply.send(
                                        RemotingCommand.response(
                                                it.code(),
                                                it.remark(),
                                                it.fields().copy(),
                                                isRoute
                                                        ? withRealAddresses(it.bodyBytes())
                                                        : it.bodyBytes())),
                        () -> reply.fail(ResponseCode.SYSTEM_ERROR, address + " does not answer"));
    }

    private byte[] withRealAddresses(byte[] route) {
        return ADDRESS.matcher(new String(route, StandardCharsets.UTF_8))
                .replaceAll(it -> real(it.group()))
                .getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        channel.shutdownNow();
        serveDuring(
                () -> {
                    gateway.close();
                    return null;
                });
        ports.values().forEach(RemotingServer::close);
        caller.shutdown();
    }
}
