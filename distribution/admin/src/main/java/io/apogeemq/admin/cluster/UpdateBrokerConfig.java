package io.apogeemq.admin.cluster;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.OptionTexts;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.Targets;
import java.util.Map;

/** Changes one setting of running brokers. Threads: confined to the main thread. */
public final class UpdateBrokerConfig {
    private UpdateBrokerConfig() {}

    public static Command command() {
        return Command.named("updateBrokerConfig", Subject.CLUSTER)
                .purpose("change a setting of running brokers and in their configuration files")
                .with(OptionTexts.brokerOrCluster())
                .value("a", "updateAllBroker", "true: with -c also on slaves")
                .required("k", "key", "name of the setting")
                .required("v", "value", "new value")
                .examples("-c DefaultCluster -k fileReservedTime -v 48")
                .runs(UpdateBrokerConfig::run);
    }

    private static void run(Invocation call) {
        String key = call.arguments().require("key");
        String value = call.arguments().text("value").orElse("");
        Targets targets =
                call.arguments().booleanOr("updateAllBroker", false)
                        ? Targets.withSlaves(call)
                        : Targets.of(call);
        targets.each(
                address -> {
                    String remark =
                            call.admin().cluster().updateBrokerConfig(address, Map.of(key, value));
                    if (!remark.isEmpty()) {
                        call.warn(address + ": " + remark);
                    }
                    call.line("update broker config success, " + address);
                });
        targets.finish(call, json -> json.member("key", key).member("value", value));
    }
}
