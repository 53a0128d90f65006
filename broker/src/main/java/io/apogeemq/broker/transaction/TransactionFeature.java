package io.apogeemq.broker.transaction;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.broker.feature.RunsOn.IO;
import static io.apogeemq.common.access.Action.UPDATE;
import static io.apogeemq.remoting.code.RequestCode.END_TRANSACTION;
import static io.apogeemq.remoting.code.RequestCode.LIST_TRANSACTIONS;
import static io.apogeemq.remoting.code.RequestCode.PASS_CHECK;
import static io.apogeemq.remoting.code.RequestCode.RESUME_CHECK_HALF_MESSAGE;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.delay.DelayFeature;
import io.apogeemq.broker.delay.Deliveries;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.send.OpenTransactions;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.protocol.query.MessageState.Kind;
import java.util.Optional;

/** Transactional messages, which only a master takes. */
public final class TransactionFeature {
    private final Optional<Transactions> transactions;

    public TransactionFeature(Core core, DelayFeature delays) {
        FeatureHost host = core.host();
        transactions = host.onMaster(() -> build(core, delays.deliveries()));
        var admin = transactions.map(Transactions::admin);
        admin.ifPresent(
                it ->
                        core.holds(
                                        TopicName.TRANSACTION_HALF,
                                        TopicName.TRANSACTION_OP,
                                        TopicName.TRANSACTION_CHECK_EXHAUSTED)
                                .work(scope -> it.work(scope, delays.waiting(), host.clock())));
        host.serve(
                END_TRANSACTION,
                transactions.map(Transactions::processor),
                EndTransactionProcessor.PERMISSION,
                IO,
                MASTER);
        host.serve(
                PASS_CHECK,
                (request, reply) ->
                        PassedChecks.sendForMaster(core.groups().producers(), request, reply),
                Permission.SERVER,
                IO,
                ANY_ROLE);
        host.serve(
                LIST_TRANSACTIONS,
                admin.map(it -> it::list),
                Permission.WITHIN_SIGHT,
                ADMIN,
                MASTER);
        host.serve(
                RESUME_CHECK_HALF_MESSAGE,
                admin.map(it -> it::resume),
                Permission.cluster(UPDATE).and(Permission.ofMessage("Pub")),
                ADMIN,
                MASTER);
    }

    /** Where a master's sends register half messages. */
    public OpenTransactions open() {
        return transactions.orElseThrow().open();
    }

    /** Only a master has it. */
    public TransactionAdmin admin() {
        return transactions.orElseThrow().admin();
    }

    /** Reads the open transactions of a master; may wait for the disk. */
    public Optional<OpenHalves> count() {
        return transactions.map(Transactions::count);
    }

    /** The state of a half message, which only a master knows; may wait for the disk. */
    public Kind stateOf(SourceRecord half) {
        return transactions.map(it -> it.admin().stateOf(half)).orElse(Kind.UNKNOWN);
    }

    private static Transactions build(Core core, Deliveries deliveries) {
        FeatureHost host = core.host();
        var broker =
                new Transactions.Environment(
                        host.identity(),
                        host.live(),
                        host.store(),
                        deliveries.copier(),
                        core.offsets().committed(),
                        core.groups().producers(),
                        core.groups().remoteProducers(),
                        core.acks(),
                        core.stats().counters(),
                        host.coldRead(),
                        host.clock());
        var built = new Transactions(broker, deliveries.thread(), deliveries.guestsCopiedBelow());
        deliveries.add(built);
        host.store()
                .retention()
                .holds()
                .add("open transactions", built::oldestNeeded, built::carryForward);
        return built;
    }
}
