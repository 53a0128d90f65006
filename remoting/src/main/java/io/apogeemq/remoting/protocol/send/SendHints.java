package io.apogeemq.remoting.protocol.send;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;

/**
 * What the gRPC gateway adds to a {@link SendMessageRequestHeader}. SDKs repeat a send that is stored but not
 * safe, and these fields let a master recognise the repeat. Other brokers ignore them.
 *
 * @param patienceMillis how long the master may wait for its disk and slaves; 0: as it is configured
 * @param firstCopies the {@code msgId} of the answer to an earlier attempt; empty if there was none
 */
public record SendHints(int patienceMillis, String firstCopies) implements CommandHeader {
    public static final SendHints NONE = new SendHints(0, "");

    /** A further field: the id of the client, whose heartbeats may pass another gateway. */
    public static final String SENDER_ID = "senderId";

    public SendHints {
        if (patienceMillis <= 0) { // the wire has no first copies without a patience
            patienceMillis = 0;
            firstCopies = "";
        }
    }

    /** Hot: a send without hints costs one lookup. */
    public static SendHints read(HeaderFields in) {
        int patience = in.intOr("patience", 0);
        return patience <= 0 ? NONE : new SendHints(patience, in.stringOr("firstCopies", ""));
    }

    public boolean isRepeat() {
        return !firstCopies.isEmpty();
    }

    /** The header with these fields added. */
    public CommandHeader around(CommandHeader header) {
        return out -> {
            header.write(out);
            write(out);
        };
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("patience", patienceMillis);
        if (isRepeat()) {
            out.put("firstCopies", firstCopies);
        }
    }
}
