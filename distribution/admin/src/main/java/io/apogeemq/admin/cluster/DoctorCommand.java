package io.apogeemq.admin.cluster;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.DiagnosisOutput;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.doctor.Doctor;

/** The command {@code doctor}. Threads: confined to the main thread. */
public final class DoctorCommand {
    private DoctorCommand() {}

    public static Command command() {
        return Command.named("doctor", Subject.CLUSTER)
                .purpose("check the cluster, and say what is wrong and what to do")
                .with(DiagnosisOutput.languageOption())
                .examples("--output json")
                .runs(DoctorCommand::run);
    }

    private static void run(Invocation call) {
        var output = new DiagnosisOutput(call);
        output.answer(new Doctor(call.admin()).examine());
    }
}
