package io.apogeemq.client.producer;

import io.apogeemq.client.error.FailedAttempt;
import io.apogeemq.client.error.SendFailedException;
import java.util.List;

/**
 * A master has stored a message, but its slave or its disk has not confirmed it. Consumers may get
 * the message, and a failure of that master can lose it.
 *
 * <p>{@link #mayBeStored()} is true. The producer does not repeat such a send, since that would
 * store a second copy.
 */
public final class SendNotConfirmedException extends SendFailedException {
    private static final long serialVersionUID = 1L;

    private final transient SendReceipt receipt;

    SendNotConfirmedException(SendReceipt receipt, List<FailedAttempt> attempts) {
        this(
                receipt,
                attempts,
                "a failure of that broker can lose it, and sending it again can make a duplicate");
    }

    SendNotConfirmedException(
            SendReceipt receipt, List<FailedAttempt> attempts, String consequence) {
        super(receipt.queue().topic(), attempts, describe(receipt, consequence));
        this.receipt = receipt;
    }

    /** Where the message is. Its {@link SendReceipt#status} tells what was missing. */
    public SendReceipt receipt() {
        return receipt;
    }

    private static String describe(SendReceipt receipt, String consequence) {
        return "message '%s' to topic '%s' is on broker '%s', but its %s has not confirmed it (%s); %s; 'mqadmin doctor' shows the cause"
                .formatted(
                        receipt.messageId(),
                        receipt.queue().topic(),
                        receipt.queue().brokerName(),
                        receipt.status() == SendStatus.FLUSH_DISK_TIMEOUT ? "disk" : "slave",
                        receipt.status(),
                        consequence);
    }
}
