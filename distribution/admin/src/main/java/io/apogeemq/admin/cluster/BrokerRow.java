package io.apogeemq.admin.cluster;

import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.remoting.protocol.admin.StatusKeys;
import java.util.Map;
import java.util.OptionalDouble;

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

    /** The used share of the log's disk; empty if the broker can't tell. */
    public OptionalDouble diskRatio() {
        double ratio =
                text(StatusKeys.COMMIT_LOG_DISK_RATIO).isEmpty()
                        ? -1
                        : decimal(StatusKeys.COMMIT_LOG_DISK_RATIO);
        return ratio < 0 ? OptionalDouble.empty() : OptionalDouble.of(ratio);
    }

    public long number(String key) {
        return (long) decimal(key);
    }

    public double decimal(String key) {
        return decimalOf(text(key));
    }

    /** Such as "0.9.0" or "RocketMQ 5.4.0"; empty if it did not respond. */
    public String release() {
        if (status.containsKey(StatusKeys.RELEASE)) {
            return text(StatusKeys.RELEASE);
        }
        return text("brokerVersionDesc").replaceFirst("^V", "RocketMQ ").replace('_', '.');
    }

    /** Messages stored a second, over ten seconds. */
    public double inRate() {
        return rate("putTps", 0);
    }

    /** Messages delivered a second, over ten seconds. */
    public double outRate() {
        return rate(outKey(), 0);
    }

    /** Over a minute, like the rates of topics and groups. */
    public double inRateOfMinute() {
        return rate("putTps", 1);
    }

    public double outRateOfMinute() {
        return rate(outKey(), 1);
    }

    /** Brokers before 5.0 spell it with a single r. */
    private String outKey() {
        return text("getTransferredTps").isEmpty() ? "getTransferedTps" : "getTransferredTps";
    }

    /** A row has the averages of ten seconds, one minute and ten minutes. */
    private double rate(String key, int column) {
        String[] averages = text(key).trim().split("\\s+", -1);
        return decimalOf(averages[Math.min(column, averages.length - 1)]);
    }

    private static double decimalOf(String text) {
        try {
            return text.isBlank() ? 0 : Double.parseDouble(text.trim());
        } catch (NumberFormatException e) {
            return 0; // from another vendor's broker: still show the rest of the row
        }
    }
}
