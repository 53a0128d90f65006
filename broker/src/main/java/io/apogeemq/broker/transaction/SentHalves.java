package io.apogeemq.broker.transaction;

import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.send.OpenTransactions;
import io.apogeemq.common.budget.Account;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.store.MessageStore;

/**
 * What sends need to know about half messages.
 *
 * <p>Threads: see {@link OpenTransactions}.
 */
record SentHalves(HalfMessages halves, HalfReader reader, MessageStore store, LiveConfig live)
        implements OpenTransactions {

    @Override
    public boolean hasRoom(Account payer) {
        payer.requireRoom(Holding.TRANSACTIONS, HalfMessages.BYTES);
        return halves.hasRoom();
    }

    @Override
    public void add(long queueOffset, Account payer) {
        halves.add(queueOffset, payer);
    }

    @Override
    public boolean isCommitted(SourceRecord half) {
        HalfState known = halves.state(half.queueOffset());
        HalfState state = known == HalfState.ENDED ? reader.howEnded(new HalfRecord(half)) : known;
        return state == HalfState.COMMITTED;
    }

    @Override
    public boolean isFresh(SourceRecord record) {
        HalfRecord half = new HalfRecord(record);
        long immunity = half.immunityMillis(TransactionConfig.read(live.values()).timeout());
        return halves.state(record.queueOffset()) == HalfState.OPEN
                && half.ageMillis(store) < immunity / 4;
    }
}
