package io.apogeemq.broker.copier;

import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.copyjob.ClosedLetters;
import io.apogeemq.remoting.protocol.copyjob.CopyHold;
import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.remoting.protocol.copyjob.QueueBounds;
import io.apogeemq.remoting.protocol.copyjob.ReadForCopyRequestHeader;
import io.apogeemq.remoting.protocol.copyjob.ReadForCopyResponseHeader;
import io.apogeemq.remoting.protocol.namesrv.ClusterInfo;
import io.apogeemq.remoting.protocol.route.BrokerData;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A topic on the master of another broker. After any failure the name servers are asked for that master again, so a job
 * follows a failover of its source.
 */
final class RemoteSource implements Source {
    private static final Duration TIMEOUT =
            Duration.ofSeconds(5); // the source confirms a hold within 4
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(2);
    private static final String UNKNOWN = "";

    private final CopyOrder order;
    private final String targetBroker;
    private final Supplier<List<String>> nameServers;
    private final Caller client;
    private volatile String master = UNKNOWN;
    private int lookups; // confined to copy

    RemoteSource(
            CopyOrder order,
            String targetBroker,
            Supplier<List<String>> nameServers,
            Caller client) {
        this.order = order;
        this.targetBroker = targetBroker;
        this.nameServers = nameServers;
        this.client = client;
    }

    @Override
    public CompletableFuture<QueueBounds> hold(
            List<CopyRange> ranges, boolean mustConfirm, ClosedLetters closed) {
        var hold =
                new CopyHold(
                        order.name(),
                        targetBroker,
                        order.sourceBroker(),
                        order.sourceTopic(),
                        ranges,
                        mustConfirm,
                        closed);
        return askMaster(
                RemotingCommand.request(RequestCode.HOLD_FOR_COPY, hold.toJson()),
                answer -> answer.bodyAs(QueueBounds.class));
    }

    @Override
    public CompletableFuture<SourceBatch> read(int queueId, long queueOffset, int maxMessages) {
        var header =
                new ReadForCopyRequestHeader(
                        order.sourceBroker(),
                        order.sourceTopic(),
                        queueId,
                        queueOffset,
                        maxMessages);
        return askMaster(
                RemotingCommand.request(RequestCode.READ_FOR_COPY, header),
                answer ->
                        new SourceBatch(
                                ReadForCopyResponseHeader.read(answer.fields()), answer.body()));
    }

    @Override
    public CompletableFuture<QueueBounds> release(ClosedLetters closed) {
        return hold(List.of(), true, closed);
    }

    private <T> CompletableFuture<T> askMaster(
            RemotingCommand request, Function<Response, T> decode) {
        String known = master;
        return (known.equals(UNKNOWN) ? lookUp() : CompletableFuture.completedFuture(known))
                .thenCompose(address -> ask(address, request, TIMEOUT, decode))
                .whenComplete(
                        (answer, failure) -> {
                            if (failure != null) {
                                master = UNKNOWN;
                            }
                        });
    }

    /** Asks another name server each time: one may be down, or name a former master. */
    private CompletableFuture<String> lookUp() {
        List<String> addresses = nameServers.get();
        if (addresses.isEmpty()) {
            return CompletableFuture.failedFuture(
                    RequestRefused.unavailable(
                            "this broker knows no name server: set namesrvAddr"));
        }
        return ask(
                addresses.get(Math.floorMod(lookups++, addresses.size())),
                RemotingCommand.request(RequestCode.GET_BROKER_CLUSTER_INFO),
                LOOKUP_TIMEOUT,
                answer -> adoptMaster(ClusterInfo.fromJson(answer.body())));
    }

    private String adoptMaster(ClusterInfo clusters) {
        BrokerData group = clusters.brokerAddrTable().get(order.sourceBroker());
        String address = group == null ? null : group.brokerAddrs().get(BrokerData.MASTER_ID);
        if (address == null) {
            throw RequestRefused.unavailable("it has no master that is registered");
        }
        master = address;
        return address;
    }

    private <T> CompletableFuture<T> ask(
            String address,
            RemotingCommand request,
            Duration timeout,
            Function<Response, T> decode) {
        return client.ask(address, request, timeout)
                .thenApply(
                        answer -> {
                            if (!answer.isSuccess()) {
                                throw refusal(address, answer);
                            }
                            return decode.apply(answer);
                        });
    }

    private static RequestRefused refusal(String address, Response answer) {
        return answer.isUnsupported()
                ? RequestRefused.invalid(
                        "broker '"
                                + address
                                + "' can't be the source of a copy job: upgrade it to this release of ApogeeMQ")
                : new RequestRefused(answer.code(), answer.remark());
    }
}
