package io.apogeemq.admin.diagnosis.finding;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The findings of one kind as people read them: each remedy once, and the commands that give messages up at the end. Immutable.
 *
 * @param cases the most urgent first
 */
public record FoldedFinding(List<Finding> cases) {
    /** A kind that names one of these has the sentence {@code KIND.last-resort}. */
    private static final Set<String> LAST_RESORTS = Set.of("acknowledgeLoss", "skipMessage");

    /**
     * A remedy with its commands.
     *
     * @param cases those that it is for; none for a last resort
     */
    public record Remedy(List<Finding> cases, String text, List<String> commands) {}

    public FoldedFinding {
        cases = List.copyOf(cases);
    }

    static List<FoldedFinding> fold(List<Finding> findings) {
        return grouped(findings, Finding::kind).values().stream().map(FoldedFinding::new).toList();
    }

    public Kind kind() {
        return cases.get(0).kind();
    }

    public Severity severity() {
        return cases.get(0).severity();
    }

    public boolean isList() {
        return cases.size() > 1;
    }

    /** In the order in which to try them. */
    public List<Remedy> remedies(Locale language) {
        List<Remedy> remedies = new ArrayList<>();
        grouped(cases, it -> it.remedy(language))
                .forEach(
                        (text, same) ->
                                remedies.add(new Remedy(same, text, commands(same, false))));
        List<String> last = commands(cases, true);
        if (!last.isEmpty()) {
            String text = Sentences.in(language).text(kind().id() + ".last-resort");
            remedies.add(new Remedy(List.of(), text, last));
        }
        return remedies;
    }

    /** The evidence of a case, with its severity if that is lower than the heading's. */
    public String evidence(Finding one, Locale language) {
        String evidence = one.evidence(language);
        return one.severity() == severity()
                ? evidence
                : "(" + one.severity().text(language) + ") " + evidence;
    }

    /** The remedy of a finding that stands alone, as in JSON. It ends with the last resort. */
    static String wholeRemedy(Finding finding, Locale language) {
        return new FoldedFinding(List.of(finding))
                .remedies(language).stream()
                        .map(
                                it ->
                                        it.cases().isEmpty()
                                                ? it.text() + " " + String.join("; ", it.commands())
                                                : it.text())
                        .collect(Collectors.joining(Sentences.in(language).text("list.sentences")));
    }

    private static List<String> commands(List<Finding> findings, boolean isLastResort) {
        return findings.stream()
                .flatMap(it -> Stream.of(it.arguments(), it.alternative()))
                .filter(it -> !it.isEmpty() && LAST_RESORTS.contains(it.get(0)) == isLastResort)
                .flatMap(it -> Finding.commandOf(it).stream())
                .distinct()
                .toList();
    }

    private static <K> Map<K, List<Finding>> grouped(
            List<Finding> findings, Function<Finding, K> key) {
        return findings.stream()
                .collect(
                        Collectors.groupingBy(
                                key, LinkedHashMap::new, Collectors.toUnmodifiableList()));
    }
}
