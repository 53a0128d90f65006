package io.apogeemq.broker.retry.deadletter;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.state.Confirmations;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.group.ConsumerGroupHeader;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import io.apogeemq.remoting.protocol.redrive.Dismissal;
import io.apogeemq.remoting.protocol.redrive.LetterState;
import io.apogeemq.remoting.protocol.redrive.LetterStates;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * DISMISS_DEAD_LETTERS (30008): closes open dead letters without sending them. They stay stored until they expire.
 *
 * <p>Threads: the admin executor.
 */
final class DismissProcessor implements RequestProcessor {
    private static final Logger log = LoggerFactory.getLogger(DismissProcessor.class);
    private static final int MAX_BODY_BYTES = 64 << 10;

    private final LetterTable table;
    private final LetterSearch search;
    private final StateFeature state;

    DismissProcessor(Core core, LetterTable table) {
        this.table = table;
        this.search = new LetterSearch(core.host().store(), table::states);
        this.state = core.state();
    }

    @Override
    public void process(RemotingCommand request, Reply reply) {
        String group = request.fields().as(ConsumerGroupHeader.class).consumerGroup();
        byte[] body = request.bodyBytes();
        if (body.length > MAX_BODY_BYTES) {
            throw RequestRefused.invalid(
                    "the request has "
                            + body.length
                            + " bytes, more than "
                            + MAX_BODY_BYTES
                            + ": name fewer messages at once");
        }
        Dismissal asked = WireJson.read(body, Dismissal.class);
        reply.rights().note("filter", WireJson.text(asked.filter()));
        state.confirmations().requireReplicas();

        String topic = GroupName.deadLetterTopic(group);
        long end = Math.min(asked.endOffset(), table.of(group).maxOffset());
        LetterSearch.Step step =
                search.step(topic, asked.filter(), asked.nextOffset(), end, LetterState.DISMISSED);
        long dismissed = state.journal().read(() -> dismiss(topic, step.changes(), asked.filter()));
        if (dismissed > 0) {
            log.info(
                    "dead letters dismissed group={} count={} peer={}",
                    group,
                    dismissed,
                    reply.connection().remoteAddress());
        }
        var rest =
                new Dismissal(
                        asked.filter(), step.nextOffset(), end, asked.dismissed() + dismissed);
        Confirmations.answer(state.confirmations().confirm(), reply, rest.toJson());
    }

    /** Returns how many were still open: a redrive may have sent some since the search. */
    private long dismiss(String topic, LetterStates changes, DeadLetterFilter filter) {
        long before = countDismissed(topic);
        state.journal()
                .change(
                        () ->
                                table.entries(topic, changes, filter.equals(DeadLetterFilter.ALL))
                                        .orElseThrow(
                                                () ->
                                                        RequestRefused.illegalOperation(
                                                                LetterTable.FULL)));
        return countDismissed(topic) - before;
    }

    private long countDismissed(String topic) {
        return table.states(topic).count(0, Long.MAX_VALUE, LetterState.DISMISSED);
    }
}
