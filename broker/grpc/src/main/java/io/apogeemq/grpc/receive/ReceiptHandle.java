package io.apogeemq.grpc.receive;

import apache.rocketmq.v2.Code;
import io.apogeemq.common.error.MqException;
import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import io.apogeemq.remoting.protocol.pop.Receipt;

/**
 * What an SDK passes back to name a delivery: the text of the master's receipt, a space, and the position
 * of the message in the log, from where it is copied to the dead letters.
 */
record ReceiptHandle(Receipt receipt, long physicalOffset) {
    private static final int MAX_CHARS = 512;

    static ReceiptHandle of(PoppedMessage popped) {
        return new ReceiptHandle(popped.receipt(), popped.message().physicalOffset());
    }

    /** @throws Refusal if it is no handle */
    static ReceiptHandle parse(String text) {
        int space = text.lastIndexOf(' ');
        try {
            if (space > 0 && text.length() <= MAX_CHARS) {
                return new ReceiptHandle(
                        Receipt.parse(text.substring(0, space)),
                        Long.parseLong(text, space + 1, text.length(), 10));
            }
        } catch (MqException | NumberFormatException e) {
            // refused below, like one of the wrong length
        }
        throw new Refusal(
                Code.INVALID_RECEIPT_HANDLE,
                Refusal.quoted(text)
                        + " is no receipt handle: pass on the one that came with the message");
    }

    String text() {
        return receipt.text() + ' ' + physicalOffset;
    }
}
