package io.apogeemq.admin.cli.group;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.DiagnosisOutput;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.diagnosis.explain.ConsumerExplainer;
import java.time.Duration;

/** The command {@code explainConsumer}. Threads: confined to the main thread. */
public final class ExplainConsumer {
    private ExplainConsumer() {}

    public static Command command() {
        return Command.named("explainConsumer", Subject.GROUPS)
                .readsOnly()
                .purpose("say why a consumer group does not progress, and what to do")
                .required("g", "consumerGroup", "name of the group")
                .value(
                        "patience",
                        "seconds that a queue may stand still, or a message wait, before it counts (default: "
                                + ConsumerExplainer.DEFAULT_PATIENCE.toSeconds()
                                + ")")
                .with(DiagnosisOutput.languageOption())
                .examples("-g billing")
                .runs(ExplainConsumer::run);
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
