package io.apogeemq.broker.history;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.member.BrokerCalls;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.BoundHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.group.GroupList;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A slave serves pulls, and can't append their notes. It remembers the groups, and its master asks for them before it
 * says that a message was not fetched: GET_SLAVE_READERS (30143).
 *
 * <p>Threads: any; guarded by this. The master's question waits for the network.
 */
final class SlavePulls {

    private static final int MAX_GROUPS = 10_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** A running member is seen more often than this. */
    private static final Duration UNSEEN = Duration.ofSeconds(30);

    /** Names a message. Its age needs no common clock. */
    record Question(long offset, long ageMillis) implements BoundHeader {}

    private final FeatureHost host;
    private final Supplier<Map<String, Duration>> members;
    private final Map<String, Long> logEnds = new HashMap<>(); // at the last pull, by group
    private long sinceNanos;

    SlavePulls(FeatureHost host, Supplier<Map<String, Duration>> members) {
        this.host = host;
        this.members = members;
        this.sinceNanos = host.clock().nanoTime();
    }

    synchronized void remember(NoteBuffer.Taken taken) {
        Long end = host.store().offsets().max();
        taken.entries().forEach(it -> logEnds.put(it.group(), end));
        if (taken.dropped() > 0 || logEnds.size() > MAX_GROUPS) {
            logEnds.clear();
            sinceNanos = host.clock().nanoTime();
        }
    }

    synchronized GroupList answer(Question asked) {
        if (host.isMaster()
                || asked.ageMillis()
                        >= Duration.ofNanos(host.clock().nanoTime() - sinceNanos).toMillis()) {
            throw new RequestRefused(
                    ResponseCode.QUERY_NOT_FOUND,
                    "this broker has not been a slave since that message was stored");
        }
        return new GroupList(
                logEnds.keySet().stream().filter(it -> asked.offset() < logEnds.get(it)).toList());
    }

    /** Which groups may have pulled a message from a slave. If one does not tell, that is any group. */
    Predicate<String> ask(Question question) {
        var calls = new BrokerCalls(host.client(), TIMEOUT, host.clock());
        Set<String> groups = new HashSet<>();
        for (var member : members.get().entrySet()) {
            try {
                Response answer =
                        calls.call(
                                member.getKey(),
                                RemotingCommand.request(RequestCode.GET_SLAVE_READERS, question));
                if (!answer.isSuccess()) {
                    return any -> true;
                }
                groups.addAll(answer.bodyAs(GroupList.class).groupList());
            } catch (IOException e) {
                if (member.getValue().minus(UNSEEN).toMillis() < question.ageMillis()) {
                    return any -> true; // else it was gone before the message came
                }
            }
        }
        return groups::contains;
    }
}
