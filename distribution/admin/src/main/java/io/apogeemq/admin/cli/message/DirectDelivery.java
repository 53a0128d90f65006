package io.apogeemq.admin.cli.message;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.client.admin.LocatedMessage;
import io.apogeemq.remoting.protocol.admin.ConsumeMessageDirectlyResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.commons.cli.Options;

/**
 * Delivers messages to one client of a group instead of printing them, and prints its results in
 * the format of RocketMQ's tool.
 *
 * <p>Threads: confined to the main thread.
 */
final class DirectDelivery {
    private static final Set<String> GOOD = Set.of("CR_SUCCESS", "CR_COMMIT");

    private DirectDelivery() {}

    static Options options() {
        return new Options()
                .addOption(
                        OptionTexts.value(
                                "g",
                                "consumerGroup",
                                "deliver it to a member of this group; needs -d"))
                .addOption(
                        OptionTexts.value(
                                "d",
                                "clientId",
                                "client id of the member; see 'mqadmin consumerConnection'"));
    }

    /**
     * Whether the options ask for direct delivery.
     *
     * @throws UsageProblem if only one of the two options is given
     */
    static boolean isWanted(Arguments arguments) {
        if (arguments.has("consumerGroup") != arguments.has("clientId")) {
            throw new UsageProblem("--consumerGroup and --clientId must be used together");
        }
        return arguments.has("clientId");
    }

    /**
     * Delivers the messages one by one.
     *
     * @throws CommandFailed if the client failed to consume a message
     */
    static void run(Invocation call, List<LocatedMessage> messages) {
        String group = call.arguments().require("consumerGroup");
        String clientId = call.arguments().require("clientId");
        List<ConsumeMessageDirectlyResult> results = new ArrayList<>();
        List<String> failed = new ArrayList<>();
        for (LocatedMessage located : messages) {
            ConsumeMessageDirectlyResult result =
                    call.admin().messages().consumeDirectly(located, group, clientId);
            results.add(result);
            if (!GOOD.contains(result.consumeResult())) {
                failed.add(located.message().msgId() + " with " + result.consumeResult());
            }
        }
        call.answerMembers(
                json -> json.objects("results", results),
                out -> results.forEach(result -> out.println(line(result))));
        if (!failed.isEmpty()) {
            throw new CommandFailed(
                    "client '"
                            + clientId
                            + "' did not consume "
                            + String.join(", ", failed)
                            + "; check its log");
        }
    }

    private static String line(ConsumeMessageDirectlyResult result) {
        return "ConsumeMessageDirectlyResult [order="
                + result.order()
                + ", autoCommit="
                + result.autoCommit()
                + ", consumeResult="
                + result.consumeResult()
                + ", remark="
                + (result.remark().isEmpty() ? "null" : result.remark())
                + ", spentTimeMills="
                + result.spentTimeMillis()
                + "]";
    }
}
