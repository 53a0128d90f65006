package io.apogeemq.broker.retry.deadletter;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.common.access.Action.GET;
import static io.apogeemq.common.access.Action.SUB;
import static io.apogeemq.common.access.Action.UPDATE;
import static io.apogeemq.remoting.code.RequestCode.DISMISS_DEAD_LETTERS;
import static io.apogeemq.remoting.code.RequestCode.GET_DEAD_LETTER_STATES;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.feature.Lasting;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.protocol.group.ConsumerGroupHeader;

/** Tells which dead letters are open, and dismisses them. */
public final class DeadLetterFeature {
    private static final Lasting<LetterTable> TABLE = new Lasting<>();

    private final LetterTable table;

    public DeadLetterFeature(Core core) {
        FeatureHost host = core.host();
        StateJournal journal = core.state().journal();
        table =
                TABLE.in(
                        host,
                        () ->
                                journal.open(
                                        new LetterTable(
                                                journal,
                                                host.store(),
                                                core.topics().configs(),
                                                host.clock())));
        // The states are no settings: the copy job that carries the letters to another broker takes
        // them along.
        core.holds(table.name()).deletedWithTopic(table::entriesForDeleted);

        host.serve(
                GET_DEAD_LETTER_STATES,
                (request, reply) ->
                        reply.succeedWith(
                                table.of(
                                        request.fields()
                                                .as(ConsumerGroupHeader.class)
                                                .consumerGroup())),
                Permission.group("consumerGroup", SUB, GET),
                ADMIN,
                ANY_ROLE);
        host.serve(
                DISMISS_DEAD_LETTERS,
                host.ifConfirmed(new DismissProcessor(core, table)),
                Permission.group("consumerGroup", UPDATE),
                ADMIN,
                MASTER);
    }

    public LetterTable table() {
        return table;
    }
}
