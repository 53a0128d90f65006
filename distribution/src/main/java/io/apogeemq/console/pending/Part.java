package io.apogeemq.console.pending;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.console.api.Default;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.api.Range;
import java.util.List;

/** Which part of the brokers' lists is asked for. Each broker has a list of its own. */
public record Part(
        @Doc("Only this broker") String broker,
        @Doc("'next' of that broker in the previous answer") @Range(min = 0) long from,
        @Doc("For each broker") @Default("50") @Range(min = 1, max = 1000) int limit) {

    List<BrokerNode> masters(AdminClient admin) {
        return broker.isEmpty()
                ? admin.cluster().masters()
                : List.of(admin.cluster().master(broker));
    }
}
