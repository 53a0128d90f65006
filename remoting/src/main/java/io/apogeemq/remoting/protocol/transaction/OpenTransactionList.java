package io.apogeemq.remoting.protocol.transaction;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/**
 * Body of the reply to LIST_TRANSACTIONS (30003).
 *
 * @param open number of open transactions of the broker
 * @param transactions some of them, the oldest first
 * @param nextOffset where the next request continues; {@link #END} if these were the last
 */
public record OpenTransactionList(
        @Wire.Default int open,
        List<OpenTransaction> transactions,
        @Wire.Default(END) long nextOffset)
        implements BoundBody {

    public static final long END = -1;

    public OpenTransactionList {
        transactions = List.copyOf(transactions);
    }
}
