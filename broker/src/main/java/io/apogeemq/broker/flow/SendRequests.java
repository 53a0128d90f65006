package io.apogeemq.broker.flow;

import io.apogeemq.common.message.BatchDecoder;
import io.apogeemq.common.message.RecordFormatException;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;

/**
 * Reads what admission needs of a send, without decoding its whole header. The processor reports what
 * is wrong with a send. Source: wire spec, requests-core, "Sending".
 */
final class SendRequests {
    private SendRequests() {}

    /** Empty if it names none. */
    static String topic(RemotingCommand send) {
        return send.fields().stringOr(hasLongNames(send) ? "topic" : "b", "");
    }

    /** At least 1. */
    static int messages(RemotingCommand send) {
        if (send.code() != RequestCode.SEND_BATCH_MESSAGE
                && !send.fields().booleanOr(hasLongNames(send) ? "batch" : "m", false)) {
            return 1;
        }
        BatchDecoder batch = new BatchDecoder(send.body().nioBuffer());
        int messages = 0;
        try {
            while (batch.next()) {
                messages++;
            }
        } catch (RecordFormatException e) {
            return 1; // none of it will be stored
        }
        return Math.max(1, messages);
    }

    /** The size of its body; that of a batch includes the properties of its messages. */
    static int bytes(RemotingCommand send) {
        return send.body().readableBytes();
    }

    private static boolean hasLongNames(RemotingCommand send) {
        return send.code() == RequestCode.SEND_MESSAGE;
    }
}
