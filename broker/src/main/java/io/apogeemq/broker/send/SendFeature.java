package io.apogeemq.broker.send;

import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.IO;
import static io.apogeemq.remoting.code.RequestCode.SEND_BATCH_MESSAGE;
import static io.apogeemq.remoting.code.RequestCode.SEND_MESSAGE;
import static io.apogeemq.remoting.code.RequestCode.SEND_MESSAGE_V2;
import static io.apogeemq.remoting.code.RequestCode.SEND_REPLY_MESSAGE;
import static io.apogeemq.remoting.code.RequestCode.SEND_REPLY_MESSAGE_V2;

import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.dedup.Deduplicator;
import io.apogeemq.broker.dedup.NamedCopies;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.flow.FlowFeature;
import io.apogeemq.broker.group.RetryRules;
import io.apogeemq.broker.stats.StatsFeature;
import io.apogeemq.broker.topic.TopicFeature;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongToIntFunction;
import java.util.function.Supplier;

/** Accepts messages, on a master. */
public final class SendFeature {
    private static final Duration DEDUP_WARNING_INTERVAL = Duration.ofMinutes(1);

    private final FeatureHost host;
    private final Supplier<SendConfig> config;
    private final Requesters requesters;
    private final RetryRules retries;

    /** What a master's sends need of features that build on this package. */
    public record Needs(OpenTransactions transactions, LongToIntFunction timers) {}

    /** @param needs empty on a slave */
    public SendFeature(
            Core core, Supplier<SendConfig> config, FlowFeature flow, Optional<Needs> needs) {
        FeatureHost host = core.host();
        this.host = host;
        this.config = config;
        this.requesters = new Requesters(core.groups().producers());
        this.retries = core.groups().retries();

        var sends = needs.map(it -> newSends(core.topics(), core.stats(), core.acks(), it));
        var replies = sends.map(this::newReplies);
        var admitted = sends.map(it -> flow.admitting(it, it::isBehind, it::lacksReplicas));
        host.serve(SEND_MESSAGE, admitted, SendProcessor.PERMISSION, IO, MASTER);
        host.serve(SEND_MESSAGE_V2, admitted, SendProcessor.PERMISSION, IO, MASTER);
        host.serve(SEND_BATCH_MESSAGE, admitted, SendProcessor.PERMISSION, IO, MASTER);
        var replying = ReplyMessageProcessor.permission(host.identity().clusterName());
        host.serve(SEND_REPLY_MESSAGE, replies, replying, IO, MASTER);
        host.serve(SEND_REPLY_MESSAGE_V2, replies, replying, IO, MASTER);
    }

    private SendProcessor newSends(
            TopicFeature topics, StatsFeature stats, AckPolicy acks, Needs needs) {
        var sends =
                new SendProcessor(
                        config.get(),
                        host.identity(),
                        host.store(),
                        topics.configs(),
                        host.live(),
                        stats.counters(),
                        retries,
                        needs.transactions,
                        needs.timers,
                        acks,
                        newDeduplicator(topics, stats, needs),
                        new NamedCopies(host.store(), needs.transactions::isFresh),
                        requesters,
                        host.admin(),
                        host.clock());
        host.live().onChange(() -> sends.change(config.get()));
        return sends;
    }

    private Deduplicator newDeduplicator(TopicFeature topics, StatsFeature stats, Needs needs) {
        var deduplicator =
                new Deduplicator(
                        host.store(),
                        () -> topics.configs().table().topics().values(),
                        needs.transactions::isCommitted,
                        Deduplicator.maxKeysFor(Runtime.getRuntime().maxMemory()),
                        host.machine().workers("dedup", 1, Deduplicator.MAX_WAITING_REQUESTS),
                        host.clock());
        host.onStop("de-duplication", deduplicator);
        host.onStart(deduplicator::start);
        host.every(DEDUP_WARNING_INTERVAL, "de-duplication", deduplicator::warnIfFull);
        topics.onDeleted(deduplicator::forget);
        stats.addStatusRows(deduplicator::statusRows);
        return deduplicator;
    }

    private ReplyMessageProcessor newReplies(SendProcessor sends) {
        boolean isStored = host.live().values().bool(BrokerConfigKeys.STORE_REPLY_MESSAGE_ENABLE);
        return new ReplyMessageProcessor(
                config.get(), host.identity(), requesters, sends, isStored);
    }
}
