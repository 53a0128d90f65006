package io.apogeemq.admin.cli;

import io.apogeemq.admin.diagnosis.finding.Diagnosis;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.FoldedFinding;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.output.EscapingOutput;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.stream.Collectors;
import org.apache.commons.cli.Option;

/** Prints a diagnosis for mqadmin, and sets the exit code. Threads: the main thread. */
public final class DiagnosisOutput {
    private final Invocation call;
    private final Locale language;

    /**
     * Reads the options, so that a mistake shows before the cluster is asked.
     *
     * @throws UsageProblem if the language is unknown
     */
    public DiagnosisOutput(Invocation call) {
        this.call = call;
        this.language = languageOf(call);
    }

    /** The value of {@link #languageOption}. */
    public static Locale languageOf(Invocation call) {
        return call.arguments().choice("language", "en", "zh").equals("zh")
                ? Locale.SIMPLIFIED_CHINESE
                : Locale.ENGLISH;
    }

    public static Option languageOption() {
        return OptionTexts.value("language", "language of the sentences, en or zh (default: en)");
    }

    public void answer(Diagnosis found) {
        Diagnosis diagnosis =
                new Diagnosis(
                        found.findings().stream().map(this::withAccess).toList(),
                        found.omitted(),
                        found.unchecked(),
                        found.remarks());
        call.adviseContextAfter(
                found.findings().stream()
                        .filter(it -> it.kind() == Kind.NAMESERVER_UNREACHABLE)
                        .map(it -> it.text("problem"))
                        .collect(Collectors.joining(" ")));
        call.answer(diagnosis.json(language), out -> print(out, diagnosis));
        call.exitWith(diagnosis.verdict().exitCode());
    }

    /** The text output, whatever {@code --output} says. */
    public String text(Diagnosis diagnosis) {
        var text = new ByteArrayOutputStream();
        print(new EscapingOutput(new PrintStream(text, true, StandardCharsets.UTF_8)), diagnosis);
        return text.toString(StandardCharsets.UTF_8);
    }

    /** A remedy's command needs the credentials and the CA too. */
    private Finding withAccess(Finding found) {
        Finding signed =
                call.arguments()
                        .text(Identity.OPTION)
                        .map(it -> found.withOption("--" + Identity.OPTION, it))
                        .orElse(found);
        return call.context()
                .map(it -> signed.inContext(it.name(), it.nameServers()))
                .orElse(signed);
    }

    private void print(PrintStream out, Diagnosis diagnosis) {
        for (FoldedFinding finding : diagnosis.folded()) {
            out.printf(
                    "%s: %s [%s]%n",
                    finding.severity().text(language),
                    finding.kind().title(language),
                    finding.kind().id());
            String indent = finding.isList() ? "  - " : "  ";
            for (FoldedFinding.Remedy remedy : finding.remedies(language)) {
                remedy.cases().forEach(it -> out.println(indent + finding.evidence(it, language)));
                out.println("  " + remedy.text());
                remedy.commands().forEach(command -> out.println("    " + command));
            }
            out.println();
        }
        for (Finding remark : diagnosis.remarks()) {
            out.println(remark.title(language));
            out.println("  " + remark.evidence(language));
            out.println("  " + remark.remedy(language));
            out.println();
        }
        if (diagnosis.omitted() > 0) {
            out.println(diagnosis.omittedText(language));
        }
        diagnosis.unchecked().forEach(gap -> out.println(gap.text(language)));
        out.println(diagnosis.verdict().text(language));
    }
}
