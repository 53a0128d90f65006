package io.apogeemq.console.group;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.http.HttpError;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.admin.ResetOffsetRequestHeader;
import io.apogeemq.remoting.protocol.lag.OffsetMove;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Moves a group in one topic. A preview yields a plan with an offset for each queue, and the reset
 * sets exactly these: messages that arrive in between are never skipped unseen.
 *
 * <p>Threads: confined to one request.
 */
final class Reset {
    /** As a time: the end of each queue. */
    static final long LATEST = -1;

    private static final Pattern ENTRY = Pattern.compile("(.{1,255}):(\\d{1,9}):(\\d{1,18})");
    private static final int ALL_QUEUES = -1;
    private static final long NO_OFFSET = -1;

    private final AdminClient admin;
    private final String group;
    private final String topic;
    private final Map<String, String> masters = new HashMap<>();

    Reset(AdminClient admin, String group, String topic) {
        this.admin = admin;
        this.group = group;
        this.topic = topic;
    }

    /** What a reset to this time would do now. */
    List<OffsetMove> preview(long millis) {
        var header =
                new ResetOffsetRequestHeader(topic, group, ALL_QUEUES, NO_OFFSET, millis, true);
        List<OffsetMove> moves = new ArrayList<>();
        for (String address : admin.topics().addresses(topic, Optional.empty())) {
            moves.addAll(preview(address, header));
        }
        moves.sort(Comparator.comparing(OffsetMove::queue));
        return moves;
    }

    /** {@code broker:queue:offset}, separated by commas. */
    static String plan(List<OffsetMove> moves) {
        return moves.stream()
                .map(it -> it.queue().brokerName() + ":" + it.queue().queueId() + ":" + it.offset())
                .collect(Collectors.joining(","));
    }

    /** Changes nothing unless every broker accepts its part of the plan. */
    List<OffsetMove> apply(String plan) {
        SortedMap<MessageQueue, Long> targets = parse(plan);
        targets.forEach((queue, offset) -> preview(master(queue), header(queue, offset)));
        List<OffsetMove> done = new ArrayList<>();
        try {
            targets.forEach(
                    (queue, offset) ->
                            done.addAll(
                                    admin.backlog().reset(master(queue), header(queue, offset))));
        } catch (MqException e) {
            throw new HttpError(
                    502,
                    "%d of %d queues were reset, then: %s; send the same plan again to finish"
                            .formatted(done.size(), targets.size(), e.getMessage()));
        }
        return done;
    }

    private List<OffsetMove> preview(String address, ResetOffsetRequestHeader header) {
        try {
            return admin.backlog().previewReset(address, header);
        } catch (BrokerRefusedException e) {
            if (e.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
                throw new HttpError(
                        501,
                        "broker '"
                                + address
                                + "' can't preview a reset, so nothing was changed; 'mqadmin"
                                + " resetOffsetByTime' resets without a preview");
            }
            throw e;
        }
    }

    private ResetOffsetRequestHeader header(MessageQueue queue, long offset) {
        return new ResetOffsetRequestHeader(topic, group, queue.queueId(), offset, LATEST, true);
    }

    private String master(MessageQueue queue) {
        return masters.computeIfAbsent(
                queue.brokerName(), name -> admin.cluster().master(name).address());
    }

    private SortedMap<MessageQueue, Long> parse(String plan) {
        SortedMap<MessageQueue, Long> targets = new TreeMap<>();
        for (String entry : plan.split(",", -1)) {
            Matcher parts = ENTRY.matcher(entry);
            if (!parts.matches()) {
                throw new HttpError(
                        400,
                        "plan: '" + entry + "' must be broker:queue:offset, as a preview has it");
            }
            targets.put(
                    new MessageQueue(topic, parts.group(1), Integer.parseInt(parts.group(2))),
                    Long.parseLong(parts.group(3)));
        }
        return targets;
    }
}
