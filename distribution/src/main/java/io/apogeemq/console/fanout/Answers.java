package io.apogeemq.console.fanout;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.error.MqException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * What brokers answered to one question.
 *
 * @param problems why the others did not
 */
public record Answers<T>(List<T> values, List<String> problems) {
    /**
     * Asks the brokers one after another.
     *
     * @throws MqException the first failure, if none answers
     */
    public static <T> Answers<T> of(List<BrokerNode> brokers, Function<BrokerNode, T> question) {
        List<T> values = new ArrayList<>();
        List<MqException> failures = new ArrayList<>();
        for (BrokerNode broker : brokers) {
            try {
                values.add(question.apply(broker));
            } catch (MqException e) {
                failures.add(e);
            }
        }
        if (values.isEmpty() && !failures.isEmpty()) {
            throw failures.get(0);
        }
        return new Answers<>(values, failures.stream().map(MqException::getMessage).toList());
    }

    /** Whom to ask for data: the master of each broker name, or else its first slave. */
    public static List<BrokerNode> onePerName(AdminClient admin) {
        Map<String, BrokerNode> byName = new LinkedHashMap<>();
        admin.cluster().brokers().forEach(it -> byName.putIfAbsent(it.brokerName(), it));
        return List.copyOf(byName.values());
    }
}
