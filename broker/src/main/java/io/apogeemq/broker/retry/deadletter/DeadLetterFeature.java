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
import io.apogeemq.broker.delay.DelayFeature;
import io.apogeemq.broker.delay.Deliveries;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.feature.Lasting;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.transaction.TransactionFeature;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.protocol.group.ConsumerGroupHeader;
import java.util.function.ToLongBiFunction;

/** Tells which dead letters are open, dismisses them, and carries them out of old log files. */
public final class DeadLetterFeature {
    private static final Lasting<LetterTable> TABLE = new Lasting<>();

    private static final Lasting<CarriedLetterTable> CARRIED = new Lasting<>();

    private final Core core;
    private final LetterTable table;
    private final CarriedLetterTable carried;
    private final LetterReaders readers;

    public DeadLetterFeature(Core core) {
        this.core = core;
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
        carried =
                CARRIED.in(host, () -> journal.open(new CarriedLetterTable(journal, host.store())));
        core.holds(carried.name()).deletedWithTopic(carried::entriesForDeleted);
        readers = new LetterReaders(core.progress(), carried);
        core.progress().add(readers);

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

    /**
     * Has a master carry letters forward.
     *
     * @param heldFrom by topic and queue id, the offset of the first message that a copy job has yet to read
     */
    public void carryWith(
            DelayFeature delays,
            TransactionFeature transactions,
            ToLongBiFunction<String, Integer> heldFrom) {
        if (!core.host().isMaster()) {
            return;
        }
        Deliveries deliveries = delays.deliveries();
        var parts =
                new LetterCarrier.Parts(
                        table,
                        carried,
                        readers,
                        deliveries.copier(),
                        transactions.admin(),
                        heldFrom);
        var upkeep =
                deliveries.thread().add("carried letters", new CarriedLetterUpkeep(core, parts));
        var carrier =
                new LetterCarrier(
                        core, parts, () -> upkeep.runWithin(CarriedLetterUpkeep.INTERVAL_MILLIS));
        var carrying = deliveries.thread().add("old letters", carrier);
        core.host()
                .store()
                .retention()
                .holds()
                .add("dead letters", carrier::oldestNeeded, () -> carrying.runWithin(0));
    }

    public LetterTable table() {
        return table;
    }
}
