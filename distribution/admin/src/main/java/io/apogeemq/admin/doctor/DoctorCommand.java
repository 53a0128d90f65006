package io.apogeemq.admin.doctor;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.finding.DiagnosisOutput;
import java.util.List;
import org.apache.commons.cli.Options;

/** The command {@code doctor}. Threads: confined to the main thread. */
public final class DoctorCommand {
    private DoctorCommand() {}

    public static Command command() {
        return new Command(
                Subject.CLUSTER,
                "doctor",
                "check the cluster, and say what is wrong and what to do",
                new Options().addOption(DiagnosisOutput.languageOption()),
                List.of("--output json"),
                DoctorCommand::run);
    }

    private static void run(Invocation call) {
        var output = new DiagnosisOutput(call);
        output.answer(new Doctor(call.admin()).examine());
    }
}
