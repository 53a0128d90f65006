package io.apogeemq.admin.output;

import io.apogeemq.client.admin.BrokerNode;
import java.util.Map;

/**
 * A broker and its runtime status; missing numbers are zero.
 *
 * @param status values by the keys of GET_BROKER_RUNTIME_INFO; empty if the broker did not respond
 */
public record BrokerRow(BrokerNode broker, Map<String, String> status) {
    public BrokerRow {
        status = Map.copyOf(status);
    }

    public boolean hasAnswered() {
        return !status.isEmpty();
    }

    public String text(String key) {
        return status.getOrDefault(key, "");
    }

    public long number(String key) {
        return (long) decimal(key);
    }

    public double decimal(String key) {
        return decimalOf(text(key));
    }

    /** Messages stored a second. */
    public double inRate() {
        return rate("putTps");
    }

    /** Messages delivered a second. Brokers before 5.0 spell the key with a single r. */
    public double outRate() {
        return rate(text("getTransferredTps").isEmpty() ? "getTransferedTps" : "getTransferredTps");
    }

    /** The 10-second average; followed by those of one and ten minutes. */
    private double rate(String key) {
        return decimalOf(text(key).trim().replaceFirst("\\s.*", ""));
    }

    private static double decimalOf(String text) {
        try {
            return text.isBlank() ? 0 : Double.parseDouble(text.trim());
        } catch (NumberFormatException e) {
            return 0; // from another vendor's broker: still show the rest of the row
        }
    }
}
