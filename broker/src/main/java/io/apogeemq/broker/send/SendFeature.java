package io.apogeemq.broker.send;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.IO;
import static io.apogeemq.remoting.code.RequestCode.PASS_REPLY;
import static io.apogeemq.remoting.code.RequestCode.SEND_BATCH_MESSAGE;
import static io.apogeemq.remoting.code.RequestCode.SEND_MESSAGE;
import static io.apogeemq.remoting.code.RequestCode.SEND_MESSAGE_V2;
import static io.apogeemq.remoting.code.RequestCode.SEND_REPLY_MESSAGE;
import static io.apogeemq.remoting.code.RequestCode.SEND_REPLY_MESSAGE_V2;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.flow.DiskRefusals;
import io.apogeemq.broker.flow.FlowFeature;
import io.apogeemq.broker.send.dedup.Deduplicator;
import io.apogeemq.broker.send.dedup.NamedCopies;
import io.apogeemq.broker.topic.TopicFeature;
import io.apogeemq.common.message.UniqueKeys;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.Reply;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongToIntFunction;
import java.util.function.Supplier;

/** Accepts messages, on a master. */
public final class SendFeature {
    private static final Duration DEDUP_WARNING_INTERVAL = Duration.ofMinutes(1);

    /** What a master's sends need of features that build on this package. */
    public record Needs(OpenTransactions transactions, LongToIntFunction timers) {}

    private final Requesters requesters;

    /** @param needs empty on a slave */
    public SendFeature(
            Core core, Supplier<SendConfig> config, FlowFeature flow, Optional<Needs> needs) {
        FeatureHost host = core.host();
        requesters = new Requesters(core.groups().producers());
        host.onDisconnect(requesters::connectionClosed);
        var deduplicator = needs.map(it -> newDeduplicator(core, it));
        var sends = needs.map(it -> newSends(core, config, it, deduplicator.get(), flow.disk()));
        var admitted =
                sends.map(
                        it ->
                                flow.admitting(
                                        it,
                                        deduplicator.get()::hasPaused,
                                        core.acks()::lacksReplicas));
        boolean storesReplies =
                host.live().values().bool(BrokerConfigKeys.STORE_REPLY_MESSAGE_ENABLE);
        var delivery =
                new ReplyDelivery(
                        requesters,
                        core.groups().remoteProducers(),
                        new OtherMasters(host),
                        host.identity().brokerName());
        var replies =
                sends.map(
                        it ->
                                new ReplyMessageProcessor(
                                        config, host.identity(), delivery, it, storesReplies));
        host.serve(SEND_MESSAGE, admitted, MessageChecks.PERMISSION, IO, MASTER);
        host.serve(SEND_MESSAGE_V2, admitted, MessageChecks.PERMISSION, IO, MASTER);
        host.serve(SEND_BATCH_MESSAGE, admitted, MessageChecks.PERMISSION, IO, MASTER);
        var replying = ReplyMessageProcessor.permission(host.identity().clusterName());
        host.serve(SEND_REPLY_MESSAGE, replies, replying, IO, MASTER);
        host.serve(SEND_REPLY_MESSAGE_V2, replies, replying, IO, MASTER);
        host.serve(PASS_REPLY, delivery::deliverForMaster, Permission.SERVER, IO, ANY_ROLE);
    }

    /** Sees a request that goes to the master, since a reply may come back for its sender. */
    public void noteRelayed(RemotingCommand request, Reply sender) {
        requesters.noteRelayed(request, sender);
    }

    private SendProcessor newSends(
            Core core,
            Supplier<SendConfig> config,
            Needs needs,
            Deduplicator deduplicator,
            DiskRefusals disk) {
        FeatureHost host = core.host();
        var namedCopies = new NamedCopies(host.store(), needs.transactions::isFresh);
        var repeats = new Repeats(deduplicator, namedCopies);
        var receipts = new Receipts(core.acks(), host.identity(), config.get());
        var startTimes = new StartTimes(host.live(), host.clock());
        core.stats().addStatusRows(startTimes::statusRows);
        var waits = new BatchedWaits(startTimes, host.clock());
        var appends = new Appends(core, needs.transactions, disk);
        return new SendProcessor(
                new MessageChecks(core, config),
                requesters,
                new Destinations(host, config, needs.transactions, needs.timers, startTimes),
                new LightSends(core),
                new PackedSend(appends, config, repeats, receipts, waits),
                repeats,
                appends,
                receipts,
                sendOfEachThread(host, config.get(), deduplicator));
    }

    private static Supplier<Send> sendOfEachThread(
            FeatureHost host, SendConfig config, Deduplicator deduplicator) {
        BrokerIdentity identity = host.identity();
        var names = new PropertyNames();
        var deliveryTime = new DeliveryTime(host.clock());
        var uniqueKeys =
                new UniqueKeys(
                        identity.inetAddress(),
                        ProcessHandle.current().pid(),
                        host.clock(),
                        ZoneId.systemDefault(),
                        () -> ThreadLocalRandom.current().nextInt());
        byte[] suffix =
                PropertyRewrite.suffix(config.regionId(), config.traceOn(), identity.clusterName());
        return () ->
                new Send(
                        new PropertyRewrite(names, uniqueKeys, deliveryTime, suffix),
                        new BatchRewrite(names, suffix),
                        deduplicator.newClaim());
    }

    private static Deduplicator newDeduplicator(Core core, Needs needs) {
        FeatureHost host = core.host();
        TopicFeature topics = core.topics();
        var deduplicator =
                new Deduplicator(
                        host.store(),
                        () -> topics.configs().table().topics().values(),
                        needs.transactions::isCommitted,
                        Deduplicator.maxKeysFor(host.machine().heapBytes()),
                        host.machine().workers("dedup", 1, Deduplicator.MAX_WAITING_REQUESTS),
                        host.clock());
        host.onStop("de-duplication", deduplicator);
        host.onStart(deduplicator::start);
        host.every(
                DEDUP_WARNING_INTERVAL,
                "de-duplication",
                () -> {
                    deduplicator.resize(Deduplicator.maxKeysFor(host.machine().heapBytes()));
                    deduplicator.warnIfFull();
                });
        core.holds().forgetsTopic(deduplicator::forget);
        core.stats().addStatusRows(deduplicator::statusRows);
        return deduplicator;
    }
}
