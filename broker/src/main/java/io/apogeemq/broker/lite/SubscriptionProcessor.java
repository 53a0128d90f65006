package io.apogeemq.broker.lite;

import io.apogeemq.broker.config.LiteKeys;
import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.common.group.LiteAttributes;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.lite.LiteSubscription;
import io.apogeemq.remoting.protocol.lite.OffsetOption;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.read.TimeBoundary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Handles LITE_SUBSCRIPTION_CTL (200071). A master keeps every subscription, also to channels that are on other
 * brokers: a channel moves when its parent gets more queues.
 *
 * <p>Threads: the cold-read executor.
 */
final class SubscriptionProcessor implements RequestProcessor {
    static final Permission PERMISSION =
            Permission.using(
                    "Sub on each group, and Sub on each parent topic",
                    (request, rights) -> {
                        List<LiteSubscription> changes =
                                LiteSubscription.listOf(request.bodyBytes());
                        if (changes.isEmpty()) {
                            rights.requireConsuming(
                                    "", ""); // as for any request that names nothing
                        }
                        changes.forEach(it -> rights.requireConsuming(it.group(), it.topic()));
                    });

    private final LiteGroups groups;
    private final MessageStore store;
    private final LiveConfig live;

    SubscriptionProcessor(FeatureHost host, LiteGroups groups) {
        this.groups = groups;
        this.store = host.store();
        this.live = host.live();
    }

    @Override
    public void process(RemotingCommand request, Reply reply) {
        List<LiteSubscription> changes = LiteSubscription.listOf(request.bodyBytes());
        if (changes.isEmpty()) {
            throw RequestRefused.invalid("the request has no subscription");
        }
        if (changes.stream().mapToInt(it -> it.liteTopics().size()).sum()
                > Subscribers.MAX_CHANNELS) {
            throw Subscribers.tooMany(
                    "a request may name " + Subscribers.MAX_CHANNELS + "; send fewer");
        }
        changes.forEach(this::requireValid);
        for (LiteSubscription change : changes) {
            groups.admit(change.group(), change.topic(), reply)
                    .subscribers
                    .change(
                            change,
                            groups.requireBound(change.group(), change.topic()),
                            offsets(change),
                            live.values().intOf(LiteKeys.MAX_SUBSCRIPTIONS),
                            reply);
        }
        reply.succeed();
    }

    private void requireValid(LiteSubscription change) {
        SubscriptionGroupConfig group = groups.requireBound(change.group(), change.topic());
        for (String channel : change.liteTopics()) {
            LightQueueName.channelProblem(channel)
                    .ifPresent(
                            problem -> {
                                throw RequestRefused.invalid(problem);
                            });
        }
        boolean adds =
                change.action() == LiteSubscription.Action.PARTIAL_ADD
                        || change.action() == LiteSubscription.Action.COMPLETE_ADD;
        if (adds && !change.liteTopics().isEmpty() && LiteAttributes.isWildcard(group)) {
            throw RequestRefused.invalid(
                    "group '"
                            + change.group()
                            + "' reads all lite topics, so it can't subscribe to single ones: see its attribute "
                            + LiteAttributes.WILDCARD);
        }
        if (adds && !group.consumeEnable()) {
            throw new RequestRefused(
                    ResponseCode.NO_PERMISSION,
                    "subscription group no permission, "
                            + change.group()
                            + " has consumeEnable=false");
        }
        OffsetOption option = change.offsetOption().orElse(OffsetOption.GO_ON);
        if (option.value() < 0
                || (option.type() == OffsetOption.Type.POLICY
                        && option.value() > OffsetOption.END.value())) {
            throw RequestRefused.invalid(
                    "offset option " + option.type() + " can't have the value " + option.value());
        }
    }

    /** Where the option puts the group, in the channels that are on this broker. May wait for the disk. */
    private Map<String, Long> offsets(LiteSubscription change) {
        OffsetOption option = change.offsetOption().orElse(OffsetOption.GO_ON);
        if (change.action() != LiteSubscription.Action.PARTIAL_ADD
                || option.equals(OffsetOption.GO_ON)) {
            return Map.of();
        }
        LiteGroup group = groups.findOrNull(change.group(), change.topic());
        Map<String, Long> offsets = new HashMap<>();
        for (String channel : change.liteTopics()) {
            String queue = LightQueueName.ofChannel(change.topic(), channel);
            long end = store.maxOffset(queue, 0);
            Cursor cursor = group == null ? null : group.cursorOrNull(channel);
            if (end > 0) {
                long wanted =
                        switch (option.type()) {
                            case POLICY -> option.equals(OffsetOption.END) ? end : 0;
                            case OFFSET -> option.value();
                            case TAIL_N -> (cursor == null ? 0 : cursor.committed) - option.value();
                            case TIMESTAMP ->
                                    store.offsetByTime(
                                            queue, 0, option.value(), TimeBoundary.LOWER);
                        };
                offsets.put(channel, Math.max(0, Math.min(wanted, end)));
            }
        }
        return offsets;
    }
}
