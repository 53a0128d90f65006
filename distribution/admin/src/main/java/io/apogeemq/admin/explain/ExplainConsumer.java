package io.apogeemq.admin.explain;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.OptionTexts;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.finding.DiagnosisOutput;
import java.time.Duration;
import java.util.List;
import org.apache.commons.cli.Options;

/** The command {@code explainConsumer}. Threads: confined to the main thread. */
public final class ExplainConsumer {
    private ExplainConsumer() {}

    public static Command command() {
        return new Command(
                Subject.GROUPS,
                "explainConsumer",
                "say why a consumer group does not progress, and what to do",
                new Options()
                        .addOption(OptionTexts.required("g", "consumerGroup", "name of the group"))
                        .addOption(
                                OptionTexts.value(
                                        "patience",
                                        "seconds that a queue may stand still, or a message wait, before it counts (default: "
                                                + ConsumerExplainer.DEFAULT_PATIENCE.toSeconds()
                                                + ")"))
                        .addOption(DiagnosisOutput.languageOption()),
                List.of("-g billing"),
                ExplainConsumer::run);
    }

    private static void run(Invocation call) {
        var output = new DiagnosisOutput(call);
        String group = call.arguments().require("consumerGroup");
        long patience =
                call.arguments()
                        .longOr(
                                "patience",
                                ConsumerExplainer.DEFAULT_PATIENCE.toSeconds(),
                                1,
                                Duration.ofDays(1).toSeconds());
        output.answer(
                new ConsumerExplainer(call.admin(), Duration.ofSeconds(patience)).explain(group));
    }
}
