package io.apogeemq.console.deadletter;

import io.apogeemq.common.group.GroupName;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.frame.Call;
import io.apogeemq.console.frame.Link;
import io.apogeemq.console.message.Search;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import io.apogeemq.remoting.protocol.redrive.LetterState;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Conditions on the dead letters of a group. Search, export and redrive read them alike. */
public record Selection(
        String group,
        String key,
        @Doc("The topic that the group consumed it from") String originTopic,
        @Doc("Dead since this time or later: -15m, 2026-11-22 08:00, ISO 8601 or milliseconds")
                String from,
        @Doc("Dead since this time or earlier") String to) {

    public boolean isAll() {
        return (key + originTopic + from + to).isBlank();
    }

    /** The download of the selected dead letters. */
    public String exportUrl(String format, Optional<LetterState> state, boolean isPartial) {
        return Link.to("dlq", group, "export." + format)
                .with("key", key)
                .with("originTopic", originTopic)
                .with("from", from)
                .with("to", to)
                .with("state", state.map(LetterState::word).orElse(""))
                .with("partial", isPartial ? "true" : "")
                .api();
    }

    String topic() {
        return GroupName.deadLetterTopic(group);
    }

    /** Call before a change. A search takes any number as a time. */
    void requirePlausibleTimes(Call call) {
        Stream.of(from, to).filter(it -> !it.isBlank()).forEach(call.ui()::parsePlausibleTime);
    }

    /** @param offsetIds none: any */
    DeadLetterFilter filter(Call call, Set<String> offsetIds) {
        if (!key.isBlank()) {
            call.policy().requireContent();
        }
        long begin = from.isBlank() ? 0 : call.ui().parseTime(from);
        long end = to.isBlank() ? Long.MAX_VALUE : call.ui().parseTime(to);
        Search.requireOrder(call, begin, end);
        return new DeadLetterFilter(offsetIds, key.strip(), originTopic.strip(), begin, end);
    }
}
