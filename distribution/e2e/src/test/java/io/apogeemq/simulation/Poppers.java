package io.apogeemq.simulation;

import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.pop.AckMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.ChangeInvisibleTimeRequestHeader;
import io.apogeemq.remoting.protocol.pop.PopMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Two members of a group that pops. They drop some messages and give some back. No message may be lost, an orderly
 * group must get them in order and one member at a time, and only a new master may repeat what was acknowledged.
 */
final class Poppers {
    private static final Logger log = LoggerFactory.getLogger(Poppers.class);
    private static final long INVISIBLE_MILLIS = 1500;

    /** A member's messages are surely its own for so long after it has asked: clocks run at different rates. */
    private static final long SURELY_LEASED = Timeline.SECOND;

    private final Timeline time;
    private final SimulatedProcess process;
    private final Promises promises;
    private final boolean isOrderly;
    private final String group;
    private final Set<String> processed = new LinkedHashSet<>();
    private final Set<String> acknowledged = new HashSet<>();
    private final Map<String, Integer> repeats = new TreeMap<>();
    private long leasedUntil; // to a member of an orderly group

    Poppers(Timeline time, Network network, Promises promises, boolean isOrderly) {
        this.time = time;
        this.promises = promises;
        this.isOrderly = isOrderly;
        this.group = isOrderly ? "orderly" : "poppers";
        this.process = new SimulatedProcess(time, network, isOrderly ? "127.0.4.8" : "127.0.4.9");
    }

    void start() {
        pop(process.client());
        pop(process.client());
    }

    /** What the group has yet to process; an empty text if nothing. */
    String difference(List<String> queue) {
        List<String> missing = queue.stream().filter(name -> !processed.contains(name)).toList();
        return missing.isEmpty() ? "" : group + " has not got " + missing;
    }

    /** @param terms how often a broker has started or become the master */
    void check(List<String> queue, int terms) {
        repeats.forEach(
                (name, count) ->
                        time.check(
                                count < terms,
                                () ->
                                        group
                                                + " got "
                                                + name
                                                + " "
                                                + count
                                                + " times after its ack"));
        if (isOrderly && promises.areDeliveriesFinal()) {
            Set<String> stored = new HashSet<>(queue);
            time.check(
                    processed.stream().filter(stored::contains).toList().equals(queue),
                    () -> "the order is broken: " + processed);
        }
    }

    private void pop(Caller member) {
        BrokerHost broker = promises.master();
        long askedAt = time.now();
        var header =
                new PopMessageRequestHeader(
                        group,
                        Producers.TOPIC,
                        PopMessageRequestHeader.ANY_QUEUE,
                        PopMessageRequestHeader.MAX_MESSAGES,
                        INVISIBLE_MILLIS,
                        300,
                        0,
                        PopMessageRequestHeader.FROM_FIRST,
                        "",
                        "",
                        isOrderly,
                        "",
                        false);
        member.call(
                        broker.address(),
                        RemotingCommand.request(RequestCode.POP_MESSAGE, header),
                        Duration.ofSeconds(1))
                .whenComplete(
                        (response, failure) ->
                                process.run(
                                        () -> {
                                            boolean isFound =
                                                    failure == null
                                                            && response.code()
                                                                    == ResponseCode.SUCCESS;
                                            List<PoppedMessage> popped =
                                                    isFound
                                                            ? PoppedMessage.allOf(
                                                                    response, BrokerHost.NAME)
                                                            : List.of();
                                            long until = isFound ? received(popped, askedAt) : 0;
                                            process.after(
                                                    time.upTo(Timeline.SECOND / 2),
                                                    () -> {
                                                        leasedUntil =
                                                                leasedUntil == until
                                                                        ? 0
                                                                        : leasedUntil;
                                                        work(member, broker, popped);
                                                        pop(member);
                                                    });
                                        }));
    }

    private long received(List<PoppedMessage> popped, long askedAt) {
        List<String> names = popped.stream().map(it -> Reader.nameOf(it.message())).toList();
        log.info("popped group={} {}", group, names);
        names.stream()
                .filter(acknowledged::contains)
                .forEach(name -> repeats.merge(name, 1, Integer::sum));
        names.forEach(acknowledged::remove);
        long until = askedAt + SURELY_LEASED;
        if (isOrderly && time.now() < until) {
            time.check(
                    time.now() >= leasedUntil || !promises.areDeliveriesFinal(),
                    () -> "two members have the queue at " + names);
            leasedUntil = until;
        }
        return until;
    }

    private void work(Caller member, BrokerHost broker, List<PoppedMessage> popped) {
        for (PoppedMessage message : popped) {
            if (time.oneIn(30)) {
                if (time.oneIn(2)) {
                    var back =
                            ChangeInvisibleTimeRequestHeader.givingBack(
                                    group, Producers.TOPIC, message.receipt());
                    member.oneway(
                            broker.address(),
                            RemotingCommand.request(
                                    RequestCode.CHANGE_MESSAGE_INVISIBLETIME, back));
                }
                if (isOrderly) {
                    return;
                }
                continue;
            }
            String name = Reader.nameOf(message.message());
            processed.add(name);
            var ack = AckMessageRequestHeader.of(group, Producers.TOPIC, message.receipt(), true);
            member.call(
                            broker.address(),
                            RemotingCommand.request(RequestCode.ACK_MESSAGE, ack),
                            Duration.ofSeconds(1))
                    .whenComplete(
                            (response, failure) -> {
                                if (failure == null && response.code() == ResponseCode.SUCCESS) {
                                    acknowledged.add(name);
                                }
                            });
        }
    }
}
