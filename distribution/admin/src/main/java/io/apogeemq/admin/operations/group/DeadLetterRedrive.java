package io.apogeemq.admin.operations.group;

import io.apogeemq.admin.operations.Change;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.ServerUnreachableException;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.error.ShellQuoting;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.redrive.RedriveOrder;
import io.apogeemq.remoting.protocol.redrive.RedriveStatus;
import io.apogeemq.remoting.protocol.route.QueueData;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Sends dead letters of a group again on all its brokers, also those whose topic has moved away.
 *
 * <p>Threads: one at a time. Errors: they become failures of the {@link Change}.
 */
public final class DeadLetterRedrive {
    private static final long MIN_PAUSE_MILLIS = 50;
    private static final long MAX_PAUSE_MILLIS = 2_000;

    private final AdminClient admin;
    private final Change brokers;
    private final BiConsumer<String, RedriveStatus> progress;
    private final SortedMap<String, List<RedriveStatus>> ended = new TreeMap<>();

    /** @param progress hears every two seconds of a redrive that is waited for, with its address */
    public DeadLetterRedrive(
            AdminClient admin, Change brokers, BiConsumer<String, RedriveStatus> progress) {
        this.admin = admin;
        this.brokers = brokers;
        this.progress = progress;
    }

    /** Orders and results are by address. */
    public Map<String, RedriveStatus> start(Function<String, RedriveOrder> orders) {
        return brokers.ask(address -> admin.deadLetters().redrive(address, orders.apply(address)));
    }

    /** Waits for them. Unless one was stopped, other brokers then fetch what they have skipped. */
    public SortedMap<String, List<RedriveStatus>> finish(Map<String, RedriveStatus> started) {
        brokers.retain(brokers.done());
        Map<String, RedriveStatus> own = brokers.ask(it -> awaitEnd(it, started.get(it)));
        brokers.retain(brokers.done());
        brokers.each(address -> fetchSkipped(address, own.get(address)));
        return ended;
    }

    private void fetchSkipped(String address, RedriveStatus own) {
        RedriveOrder order = own.order();
        if (own.skipped() == 0
                || !List.of("", GroupName.retryTopic(order.group())).contains(order.target())) {
            return;
        }
        BrokerNode source =
                admin.cluster()
                        .brokerAt(address)
                        .orElseThrow(
                                () -> lost("broker '" + address + "' has left the routes", order));
        var offsets = admin.groups().progressInCluster(order.group(), source.cluster());
        List<String> topics =
                offsets.offsetTable().keySet().stream()
                        .map(MessageQueue::topic)
                        .distinct()
                        .filter(it -> !TopicName.isRetry(it))
                        .filter(it -> List.of("", it).contains(order.filter().originTopic()))
                        .toList();
        for (String topic : topics) {
            List<QueueData> open =
                    admin.topics().route(topic).queueDatas().stream()
                            .filter(it -> it.perm() != 0)
                            .toList();
            if (!open.isEmpty()
                    && open.stream().noneMatch(it -> it.brokerName().equals(source.brokerName()))
                    && !wasStopped()) {
                QueueData best = Collections.max(open, Comparator.comparingInt(QueueData::perm));
                String other = admin.cluster().master(best.brokerName()).address();
                RedriveOrder part = order.fetching(topic, source.brokerName(), own.endOffset());
                awaitEnd(other, admin.deadLetters().redrive(other, part));
            }
        }
    }

    private boolean wasStopped() {
        return !ended.values().stream().flatMap(List::stream).allMatch(RedriveStatus::complete);
    }

    private RedriveStatus awaitEnd(String address, RedriveStatus started) {
        Clock clock = admin.connections().clock();
        for (long pause = MIN_PAUSE_MILLIS; ; pause = Math.min(MAX_PAUSE_MILLIS, 2 * pause)) {
            clock.awaitEnd(new CompletableFuture<>(), Duration.ofMillis(pause));
            RedriveStatus now = status(address, started.order(), started.id());
            if (!now.isRunning()) {
                ended.computeIfAbsent(address, it -> new ArrayList<>()).add(now);
                return now;
            } else if (pause == MAX_PAUSE_MILLIS) {
                progress.accept(address, now);
            }
        }
    }

    private RedriveStatus status(String address, RedriveOrder order, long id) {
        try {
            return admin.deadLetters().redrives(address, order.group()).redrives().stream()
                    .filter(it -> it.id() == id)
                    .findFirst()
                    .orElseThrow(() -> lost("broker '" + address + "' was restarted", order));
        } catch (ServerUnreachableException e) {
            String advice = "; don't start the redrive again, it goes on when the broker is back";
            throw lost(e.getMessage() + advice, order);
        }
    }

    private static MqException lost(String why, RedriveOrder order) {
        String command = "mqadmin dlqRedrive -g " + ShellQuoting.nested(order.group());
        return new MqException(ErrorCategory.FAULT, why + ": see '" + command + " --status'");
    }
}
