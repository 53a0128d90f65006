package io.apogeemq.broker.delay;

import io.apogeemq.broker.redelivery.Copy;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.store.append.AppendReceipt;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The copies that deliver delayed messages. What can never be delivered is logged and skipped. */
final class DueCopies {
    private static final Logger log = LoggerFactory.getLogger(DueCopies.class);

    private DueCopies() {}

    /** Empty if the message names no topic. */
    static Optional<Copy> of(SourceRecord message) {
        Optional<Copy> copy = Copy.toRealTopic(message);
        if (copy.isEmpty()) {
            log.error(
                    "delayed message names no topic and is skipped physicalOffset={}",
                    message.physicalOffset());
        }
        return copy;
    }

    /** Whether a copy was stored, or never can be. If not, it must be retried. */
    static boolean isSettled(Copy copy, AppendReceipt receipt) {
        if (receipt.isStored() || !receipt.reason().isAboutMessage()) {
            return receipt.isStored();
        }
        log.error(
                "delayed message can't be stored in its topic and is skipped topic={}"
                        + " physicalOffset={} reason={}",
                copy.topic(),
                copy.source().physicalOffset(),
                receipt.detail());
        return true;
    }
}
