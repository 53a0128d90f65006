package io.apogeemq.broker.lookup;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.remoting.code.RequestCode.FIND_MESSAGES;
import static io.apogeemq.remoting.code.RequestCode.GET_MESSAGE_HISTORY;
import static io.apogeemq.remoting.code.RequestCode.GET_MESSAGE_STATES;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.delay.DelayFeature;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.pop.PopFeature;
import io.apogeemq.broker.query.SearchGaps;
import io.apogeemq.broker.query.ViewMessageProcessor;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.retry.deadletter.LetterTable;
import io.apogeemq.broker.transaction.TransactionFeature;
import io.apogeemq.store.query.KeyQuery;
import java.util.List;
import java.util.Optional;

/** Finds messages that wait, and tells the state and the history of any message. */
public final class LookupFeature {
    private final DelayedMatches delayed;

    public LookupFeature(
            Core core,
            DelayFeature delays,
            TransactionFeature transactions,
            PopFeature pops,
            LetterTable letters) {
        FeatureHost host = core.host();
        var copies = new Copies(host.store());
        delayed = new DelayedMatches(host, copies, delays);
        var finder = new FindProcessor(core, copies);
        var states =
                new MessageStates(
                        core,
                        copies,
                        delays,
                        transactions,
                        new GroupFailures(core, copies, delays, pops, letters));
        host.serve(
                FIND_MESSAGES,
                host.ifConfirmed(finder::find),
                FindProcessor.PERMISSION,
                ADMIN,
                ANY_ROLE);
        host.serve(
                GET_MESSAGE_STATES,
                host.ifConfirmed(states::tell),
                ViewMessageProcessor.PERMISSION,
                ADMIN,
                ANY_ROLE);
        var histories = new MessageHistories(core, copies, states, delays, pops);
        host.serve(
                GET_MESSAGE_HISTORY,
                host.ifConfirmed(histories::tell),
                ViewMessageProcessor.PERMISSION,
                ADMIN,
                ANY_ROLE);
    }

    /** The delayed messages that still wait, as they would be in their topic; may wait for the disk. */
    public List<SourceRecord> delayed(KeyQuery query, SearchGaps gaps) {
        return delayed.find(query, gaps);
    }

    /** The record that a parked one has become in its topic; may wait for the disk. */
    public Optional<byte[]> delivered(SourceRecord parked) {
        return delayed.delivered(parked);
    }
}
