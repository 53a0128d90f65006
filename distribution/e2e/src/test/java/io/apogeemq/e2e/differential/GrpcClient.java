package io.apogeemq.e2e.differential;

import apache.rocketmq.v2.Address;
import apache.rocketmq.v2.AddressScheme;
import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Endpoints;
import apache.rocketmq.v2.Language;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.MessagingServiceGrpc.MessagingServiceBlockingStub;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.TelemetryCommand;
import apache.rocketmq.v2.UA;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.grpc.message.Times;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** One gRPC client on a connection of its own, with the headers and settings of an SDK. */
final class GrpcClient implements AutoCloseable {
    final Endpoints endpoints;
    private final Language language;
    private final ManagedChannel channel;

    GrpcClient(String id, Language language, int port) {
        this.language = language;
        this.endpoints =
                Endpoints.newBuilder()
                        .setScheme(AddressScheme.IPv4)
                        .addAddresses(Address.newBuilder().setHost("127.0.0.1").setPort(port))
                        .build();
        var headers = new Metadata();
        Play.map(
                        "x-mq-client-id",
                        id,
                        "x-mq-language",
                        language == Language.GOLANG ? "GO" : language,
                        "x-mq-protocol",
                        "v2",
                        "x-mq-client-version",
                        "5.0.8")
                .forEach(
                        (name, value) ->
                                headers.put(
                                        Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER),
                                        value));
        this.channel =
                NettyChannelBuilder.forAddress("127.0.0.1", port)
                        .usePlaintext()
                        .proxyDetector(address -> null)
                        .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                        .build();
    }

    MessagingServiceBlockingStub call() {
        return MessagingServiceGrpc.newBlockingStub(channel).withDeadlineAfter(Deadline.LONG);
    }

    /** Opens the telemetry stream, and returns the server's settings. */
    Settings start(ClientType type, Settings.Builder settings) {
        var answer = new CompletableFuture<Settings>();
        settings.setClientType(type)
                .setAccessPoint(endpoints)
                .setRequestTimeout(Times.duration(3000))
                .setUserAgent(UA.newBuilder().setLanguage(language).setVersion("5.0.8"));
        MessagingServiceGrpc.newStub(channel)
                .withWaitForReady() // our gateway loads after the broker
                .telemetry(
                        new StreamObserver<>() {
                            @Override
                            public void onNext(TelemetryCommand command) {
                                answer.complete(command.getSettings());
                            }

                            @Override
                            public void onError(Throwable failure) {
                                answer.completeExceptionally(failure);
                            }

                            @Override
                            public void onCompleted() {
                                answer.cancel(false);
                            }
                        })
                .onNext(TelemetryCommand.newBuilder().setSettings(settings).build());
        return answer.orTimeout(Deadline.LONG.toSeconds(), TimeUnit.SECONDS).join();
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
