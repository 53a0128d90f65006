package io.apogeemq.admin.cli.flow;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.common.error.MqException;
import java.util.Optional;
import org.apache.commons.cli.OptionGroup;

/** The brokers that a quota or a pause goes to: all that it concerns, unless options name fewer. */
final class FlowTargets {
    private FlowTargets() {}

    static OptionGroup options() {
        return OptionTexts.atMostOneOf(
                OptionTexts.value("b", "brokerAddr", "only this broker"),
                OptionTexts.value("c", "clusterName", "only this cluster"));
    }

    static Targets ofTopic(Invocation call, String topic, IfMissing rule) {
        Optional<String> cluster = call.arguments().text("clusterName");
        return call.arguments().has("brokerAddr")
                ? Targets.of(call)
                : Targets.ofTopic(call, topic, cluster, rule);
    }

    static Targets masters(Invocation call, IfMissing rule) {
        return call.arguments().has("brokerAddr")
                ? Targets.of(call)
                : Targets.ofMasters(call, call.arguments().text("clusterName"), rule);
    }

    /**
     * Brokers create a group on first use, so a mistyped name would look like a success. A broker that
     * can't be asked does not stop the change on the others.
     */
    static void requireGroup(Invocation call, Targets targets, String group) {
        if (targets.addresses().stream().noneMatch(address -> mayHave(call, address, group))) {
            throw new CommandFailed(
                    "group '"
                            + group
                            + "' does not exist; 'mqadmin consumerProgress' lists groups, 'mqadmin"
                            + " updateSubGroup' creates one");
        }
    }

    private static boolean mayHave(Invocation call, String address, String group) {
        try {
            return call.admin().groups().config(address, group).isPresent();
        } catch (MqException e) {
            return true; // the change reports this broker
        }
    }
}
