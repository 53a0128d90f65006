package io.apogeemq.admin.diagnosis.explain;

import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.group.GroupRetryPolicy;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import java.util.stream.Stream;

/** Brokers that refuse the group's pulls for its settings, or because they don't have the group. */
final class DisabledConsumption implements Check {
    @Override
    public void run(GroupFacts group, Findings findings) {
        boolean isPushedToAll =
                group.isBroadcasting()
                        && group.connected()
                                .filter(it -> it.consumeType() == ConsumeType.CONSUME_PASSIVELY)
                                .isPresent();
        for (BrokerView broker : group.brokers()) {
            if (broker.rules().neededFor(Kind.CONSUMPTION_DISABLED, findings).isEmpty()) {
                continue;
            }
            Finding.Builder finding =
                    Finding.of(Kind.CONSUMPTION_DISABLED, Severity.CRITICAL, group.about(broker));
            SubscriptionGroupConfig config = broker.config().orElse(null);
            if (config == null) {
                if (broker.connected().isPresent()) {
                    var wanted = SubscriptionGroupConfig.named(group.name());
                    findings.add(
                            finding.variant("missing")
                                    .command(enabling(broker, wanted, isPushedToAll)));
                }
            } else if (!config.consumeEnable()) {
                findings.add(finding.command(enabling(broker, config, isPushedToAll)));
            } else if (isPushedToAll && !config.consumeBroadcastEnable()) {
                findings.add(finding.variant("broadcast").command(enabling(broker, config, true)));
            }
        }
    }

    /** What {@code updateSubGroup} is not told, it resets. A retry policy is too long to repeat here. */
    private static String[] enabling(
            BrokerView broker, SubscriptionGroupConfig config, boolean broadcasts) {
        if (!config.groupRetryPolicy().equals(GroupRetryPolicy.DEFAULT)) {
            return new String[0];
        }
        return Stream.of(
                        "updateSubGroup",
                        "-b",
                        broker.node().address(),
                        "-g",
                        config.groupName(),
                        "-s",
                        true,
                        "-d",
                        broadcasts || config.consumeBroadcastEnable(),
                        "-m",
                        config.consumeFromMinEnable(),
                        "-o",
                        config.consumeMessageOrderly(),
                        "-q",
                        config.retryQueueNums(),
                        "-r",
                        config.retryMaxTimes(),
                        "-i",
                        config.brokerId(),
                        "-w",
                        config.whichBrokerWhenConsumeSlowly(),
                        "-a",
                        config.notifyConsumerIdsChangedEnable())
                .map(String::valueOf)
                .toArray(String[]::new);
    }
}
