package io.apogeemq.admin.cluster;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.OptionTexts;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.Targets;
import java.util.List;
import java.util.Map;
import org.apache.commons.cli.Options;

/** Changes one setting of running brokers. Threads: confined to the main thread. */
public final class UpdateBrokerConfig {
    private UpdateBrokerConfig() {}

    public static Command command() {
        return new Command(
                Subject.CLUSTER,
                "updateBrokerConfig",
                "change a setting of running brokers and in their configuration files",
                new Options()
                        .addOptionGroup(OptionTexts.brokerOrCluster())
                        .addOption(
                                OptionTexts.value(
                                        "a", "updateAllBroker", "true: with -c also on slaves"))
                        .addOption(OptionTexts.required("k", "key", "name of the setting"))
                        .addOption(OptionTexts.required("v", "value", "new value")),
                List.of("-c DefaultCluster -k fileReservedTime -v 48"),
                UpdateBrokerConfig::run);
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
        if (call.isJson()) {
            call.answer(
                    json -> {
                        json.beginObject();
                        targets.writeDone(json).member("key", key).member("value", value);
                        json.endObject();
                    },
                    out -> {});
        }
        targets.requireAll();
    }
}
