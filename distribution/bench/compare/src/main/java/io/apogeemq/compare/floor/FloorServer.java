package io.apogeemq.compare.floor;

import apache.rocketmq.v2.MessagingServiceGrpc;
import io.apogeemq.grpc.call.LatePingAcks;
import io.apogeemq.grpc.call.Rpcs;
import io.apogeemq.grpc.port.FrameBuffers;
import io.apogeemq.grpc.port.GrpcPort;
import io.apogeemq.grpc.port.Handover;
import io.apogeemq.remoting.tls.TlsServer;
import io.apogeemq.remoting.transport.EventLoops;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.Map;

/** grpc-java with the gateway's threads, TLS and late answers to pings. Its arguments are the port and the number of replica sets. */
public final class FloorServer {
    public static final String READY = "the floor is ready";

    private FloorServer() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        var address =
                new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(args[0]));
        // One thread needs no locks, and wakes no other.
        var loops = new EventLoops("io", 1, EventLoops.Transport.AUTO);
        var handover = new Handover();
        Map<SocketAddress, Channel> accepted = new HashMap<>();
        Server server =
                NettyServerBuilder.forAddress(address)
                        .channelFactory(() -> handover)
                        .bossEventLoopGroup(loops.group())
                        .workerEventLoopGroup(loops.group())
                        .withChildOption(
                                ChannelOption.ALLOCATOR, new FrameBuffers(loops.allocator()))
                        .flowControlWindow(NettyServerBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
                        .directExecutor()
                        .addService(
                                service(new FloorAnswers(Integer.parseInt(args[1]), loops.group())))
                        .addTransportFilter(
                                new ServerTransportFilter() {
                                    @Override
                                    public Attributes transportReady(Attributes known) {
                                        LatePingAcks.addTo(
                                                accepted.remove(
                                                        known.get(
                                                                Grpc.TRANSPORT_ATTR_REMOTE_ADDR)));
                                        return known;
                                    }
                                })
                        .build()
                        .start();
        try (var port = new GrpcPort(loops, address, "port")) {
            port.accept(
                    channel -> {
                        accepted.put(channel.remoteAddress(), channel);
                        loops.tls().addTo(channel, TlsServer.Protocol.H2);
                        handover.pass(channel);
                    });
            System.out.println(READY);
            server.awaitTermination();
        }
    }

    private static ServerServiceDefinition service(FloorAnswers answers) {
        var service = ServerServiceDefinition.builder(MessagingServiceGrpc.SERVICE_NAME);
        for (var method : MessagingServiceGrpc.getServiceDescriptor().getMethods()) {
            String name = method.getBareMethodName();
            service.addMethod(
                    method.toBuilder(Rpcs.UNPARSED, Rpcs.UNPARSED).build(),
                    (call, headers) -> {
                        call.request(Integer.MAX_VALUE);
                        return new ServerCall.Listener<InputStream>() {
                            private final FloorAnswers.Reply reply = new FloorAnswers.Reply(call);

                            @Override
                            public void onMessage(InputStream request) {
                                try {
                                    answers.answer(
                                            name, request.readNBytes(request.available()), reply);
                                } catch (IOException e) {
                                    throw new UncheckedIOException(e);
                                }
                            }
                        };
                    });
        }
        return service.build();
    }
}
