package io.apogeemq.admin.cli.cluster;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.DiagnosisOutput;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.diagnosis.doctor.Doctor;
import io.apogeemq.admin.diagnosis.explain.StalledGroups;
import io.apogeemq.admin.diagnosis.finding.Diagnosis;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.apache.commons.cli.Option;

/** The command {@code doctor}. Threads: confined to the main thread. */
public final class DoctorCommand {
    private static final DateTimeFormatter FILE_TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

    private DoctorCommand() {}

    public static Command command() {
        return Command.named("doctor", Subject.CLUSTER)
                .readsOnly()
                .purpose("check the cluster, and say what is wrong and what to do")
                .with(DiagnosisOutput.languageOption())
                .with(
                        Option.builder()
                                .longOpt("bundle")
                                .hasArg()
                                .optionalArg(true)
                                .desc(
                                        "also write settings, status and logs into a new zip file (default: apogeemq-bundle-TIME.zip)")
                                .get())
                .examples("--output json", "--bundle", "--bundle report.zip")
                .runs(DoctorCommand::run);
    }

    private static void run(Invocation call) {
        var output = new DiagnosisOutput(call);
        var doctor =
                new Doctor(call.admin(), call.fanout())
                        .refinedBy(new StalledGroups(call.admin(), call.fanout()));
        if (!call.arguments().has("bundle")) {
            output.answer(doctor.examine());
            return;
        }
        String now = FILE_TIME.format(Instant.now());
        Path file =
                Path.of(call.arguments().text("bundle").orElse("apogeemq-bundle-" + now + ".zip"));
        try (var bundle = new Bundle(file, call.admin())) {
            Diagnosis diagnosis = doctor.examine();
            output.answer(diagnosis);
            boolean hasAll = bundle.write(output.text(diagnosis));
            call.warn(
                    "Wrote '"
                            + file.toAbsolutePath()
                            + "'."
                            + (hasAll ? "" : " Its summary.txt says why some files are missing.")
                            + " Secrets are masked, but it has names and addresses: read it before you share it.");
        }
    }
}
