package io.apogeemq.admin.diagnosis.finding;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.cluster.MissingGroup;
import io.apogeemq.client.admin.BrokerNode;
import java.util.Collection;

/** The finding of a broker that lacks a group, which the doctor and the explainer share. */
public final class MissingGroups {
    private MissingGroups() {}

    /** With -c, the remedy copies the settings that the group has elsewhere. */
    public static Finding.Builder finding(
            MissingGroup missing, Collection<String> topics, long behind) {
        BrokerNode broker = missing.broker();
        String group = missing.group();
        return Finding.of(
                        Kind.GROUP_MISSING,
                        behind > 0 ? Severity.CRITICAL : Severity.WARNING,
                        About.group(group).onBroker(broker.brokerName(), broker.address()))
                .names("topics", topics)
                .count("behind", behind)
                .command("updateSubGroup", "-c", broker.cluster(), "-g", group);
    }
}
