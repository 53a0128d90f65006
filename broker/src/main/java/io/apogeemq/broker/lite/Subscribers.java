package io.apogeemq.broker.lite;

import io.apogeemq.common.budget.Account;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.group.LiteAttributes;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.lite.LiteSubscription;
import io.apogeemq.remoting.protocol.lite.UnsubscribeLiteHeader;
import io.apogeemq.remoting.server.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The clients of one lite group, and the channels that each has chosen. They are only in memory: clients send their
 * whole set again and again.
 *
 * <p>Threads: guarded by the monitor of the {@link LiteGroup}.
 */
final class Subscribers {
    /** Of one client. Its whole set is changed under the monitor, for which pops and the dispatch thread wait. */
    static final int MAX_CHANNELS = 100_000;

    private static final int MAX_CLIENT_ID_CHARS = 255;

    private final LiteGroup group;
    private final LiteGroup.Parts parts;
    private final AtomicInteger ofBroker;
    private final Map<String, Subscriber> byId = new LinkedHashMap<>();

    Subscribers(LiteGroup group, LiteGroup.Parts parts, AtomicInteger ofBroker) {
        this.group = group;
        this.parts = parts;
        this.ofBroker = ofBroker;
    }

    /** The sender of a request, who is added if it is new. */
    Subscriber seen(String clientId, Reply reply) {
        if (group.isClosed()) {
            throw RequestRefused.busy(
                    "the group or its topic is being deleted, or this master is stopping");
        }
        Subscriber subscriber = byId.get(clientId);
        if (subscriber == null) {
            if (clientId.isEmpty() || clientId.length() > MAX_CLIENT_ID_CHARS) {
                throw RequestRefused.invalid(
                        "clientId must have 1 to " + MAX_CLIENT_ID_CHARS + " characters");
            }
            Account user = reply.account().user();
            user.requireRoom(Holding.CLIENTS, Subscriber.BYTES);
            subscriber =
                    new Subscriber(
                            clientId,
                            user,
                            new Inbox(parts.longPolls(), group.key.text() + '@' + clientId));
            byId.put(clientId, subscriber);
        }
        subscriber.connection = reply.connection();
        subscriber.seenNanos = parts.clock().nanoTime();
        return subscriber;
    }

    /**
     * Applies a change, all or nothing.
     *
     * @param offsets where the group goes on in some of the channels
     */
    void change(
            LiteSubscription change,
            SubscriptionGroupConfig settings,
            Map<String, Long> offsets,
            int maxOfBroker,
            Reply reply) {
        List<OpenLeases> ended = new ArrayList<>();
        synchronized (group) {
            Subscriber subscriber = seen(change.clientId(), reply);
            Set<String> named = change.liteTopics();
            switch (change.action()) {
                case PARTIAL_ADD -> {
                    requireRoom(subscriber, named, 0, settings, maxOfBroker);
                    named.forEach(subscriber.evictedFrom::remove);
                    named.forEach(it -> add(subscriber, it, settings, ended));
                    offsets.forEach(
                            (channel, offset) ->
                                    group.reset(group.findOrAdd(channel), offset, ended));
                }
                case COMPLETE_ADD -> replace(subscriber, named, settings, maxOfBroker, ended);
                case PARTIAL_REMOVE ->
                        named.forEach(it -> unsubscribe(subscriber, it, settings, ended));
                case COMPLETE_REMOVE -> drop(subscriber);
            }
            if (byId.containsKey(subscriber.clientId)) {
                subscriber.settleCharge();
            }
        }
        ended.forEach(OpenLeases::close);
    }

    private void replace(
            Subscriber subscriber,
            Set<String> named,
            SubscriptionGroupConfig settings,
            int maxOfBroker,
            List<OpenLeases> ended) {
        List<Cursor> unwanted =
                subscriber.channels.stream().filter(it -> !named.contains(it.channel)).toList();
        requireRoom(subscriber, named, unwanted.size(), settings, maxOfBroker);
        unwanted.forEach(it -> remove(subscriber, it));
        subscriber.evictedFrom.retainAll(named);
        for (String channel : named) {
            Cursor cursor = group.cursorOrNull(channel);
            if (subscriber.evictedFrom.contains(channel)
                    && cursor != null
                    && cursor.subscribers.length > 0) {
                tellEviction(subscriber, channel);
            } else {
                subscriber.evictedFrom.remove(channel);
                add(subscriber, channel, settings, ended);
            }
        }
        subscriber.hasSubscribed = true;
    }

    private void requireRoom(
            Subscriber subscriber,
            Set<String> named,
            int leaving,
            SubscriptionGroupConfig settings,
            int maxOfBroker) {
        int more = -leaving;
        int moreCursors = 0;
        for (String channel : named) {
            Cursor cursor = group.cursorOrNull(channel);
            more += cursor == null || !subscriber.channels.contains(cursor) ? 1 : 0;
            moreCursors += cursor == null ? 1 : 0;
        }
        int quota = LiteAttributes.clientQuota(settings).orElse(Integer.MAX_VALUE);
        if (more > 0 && subscriber.channels.size() + more > quota) {
            throw tooMany(
                    "a client of this group may have "
                            + quota
                            + ", see its attribute "
                            + LiteAttributes.CLIENT_QUOTA);
        }
        if (subscriber.channels.size() + more > MAX_CHANNELS) {
            throw tooMany("a client may have " + MAX_CHANNELS + "; spread them over more clients");
        }
        if (more > 0 && ofBroker.get() + more > maxOfBroker) {
            throw tooMany("this broker takes " + maxOfBroker + ", see maxLiteSubscriptionCount");
        }
        if ((more > 0
                        && !subscriber.payer.hasRoom(
                                Holding.CLIENTS, (long) more * Subscriber.BYTES_OF_A_CHANNEL))
                || (moreCursors > 0 && !group.hasRoomFor(moreCursors))) {
            throw tooMany("they would pass the memory limit of " + subscriber.payer.owner());
        }
    }

    static RequestRefused tooMany(String why) {
        return new RequestRefused(
                ResponseCode.LITE_SUBSCRIPTION_QUOTA_EXCEEDED,
                "too many subscriptions to lite topics: " + why);
    }

    private void add(
            Subscriber subscriber,
            String channel,
            SubscriptionGroupConfig settings,
            List<OpenLeases> ended) {
        Cursor cursor = group.findOrAdd(channel);
        if (!subscriber.channels.add(cursor)) {
            return;
        }
        Subscriber[] others = cursor.subscribers;
        cursor.subscribers = Arrays.copyOf(others, others.length + 1);
        cursor.subscribers[others.length] = subscriber;
        ofBroker.incrementAndGet();
        if (others.length > 0 && LiteAttributes.isExclusive(settings)) {
            for (Subscriber evicted : others) {
                remove(evicted, cursor);
                evicted.evictedFrom.add(cursor.channel);
                tellEviction(evicted, channel);
            }
            if (LiteAttributes.isOn(settings, LiteAttributes.RESET_AT_EVICTION)) {
                group.reset(cursor, 0, ended);
            }
        }
        group.offer(cursor);
    }

    private void tellEviction(Subscriber evicted, String channel) {
        if (evicted.connection.isOpen()
                && evicted.connection
                        .isWritable()) { // else its next whole set gets the same answer
            evicted.connection.oneway(
                    RemotingCommand.request(
                            RequestCode.NOTIFY_UNSUBSCRIBE_LITE,
                            new UnsubscribeLiteHeader(channel, group.group(), evicted.clientId)));
        }
    }

    private void unsubscribe(
            Subscriber subscriber,
            String channel,
            SubscriptionGroupConfig settings,
            List<OpenLeases> ended) {
        Cursor cursor = group.cursorOrNull(channel);
        subscriber.evictedFrom.remove(channel);
        if (cursor != null && subscriber.channels.contains(cursor)) {
            if (LiteAttributes.isOn(settings, LiteAttributes.RESET_AT_UNSUBSCRIBE)) {
                group.reset(cursor, 0, ended);
            }
            remove(subscriber, cursor);
        }
    }

    private void remove(Subscriber subscriber, Cursor cursor) {
        subscriber.channels.remove(cursor);
        subscriber.inbox.remove(cursor);
        cursor.subscribers =
                cursor.subscribers.length == 1
                        ? Cursor.NOBODY
                        : Stream.of(cursor.subscribers)
                                .filter(it -> it != subscriber)
                                .toArray(Subscriber[]::new);
        ofBroker.decrementAndGet();
        group.forgetIfUnused(cursor);
    }

    private void drop(Subscriber subscriber) {
        byId.remove(subscriber.clientId);
        List.copyOf(subscriber.channels).forEach(it -> remove(subscriber, it));
        subscriber.close();
    }

    void dropAll() {
        dropIf(any -> true);
    }

    void dropSilent(Duration limit) {
        long now = parts.clock().nanoTime();
        dropIf(it -> now - it.seenNanos > limit.toNanos());
    }

    private void dropIf(Predicate<Subscriber> isGone) {
        synchronized (group) {
            byId.values().stream().filter(isGone).toList().forEach(this::drop);
        }
    }
}
