package io.apogeemq.admin.diagnosis.finding;

import io.apogeemq.remoting.json.JsonBody;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The result of examining a cluster or a group. Immutable.
 *
 * @param findings the most urgent first; at most {@link Findings#MAX_PER_KIND} of a kind
 * @param omitted the number of findings beyond that limit
 * @param remarks what is worth knowing also when nothing is wrong
 */
public record Diagnosis(
        List<Finding> findings, int omitted, List<Unchecked> unchecked, List<Finding> remarks) {
    public Diagnosis {
        remarks = List.copyOf(remarks);
        findings = List.copyOf(findings);
        unchecked = List.copyOf(unchecked);
    }

    /** One for each kind, the most urgent first. */
    public List<FoldedFinding> folded() {
        return FoldedFinding.fold(findings);
    }

    /** The same with other findings, which are sorted again. */
    public Diagnosis with(List<Finding> changed) {
        return new Diagnosis(
                changed.stream().sorted(Findings.ORDER).toList(), omitted, unchecked, remarks);
    }

    public Verdict verdict() {
        if (has(Severity.CRITICAL)) {
            return Verdict.CRITICAL;
        }
        if (has(Severity.WARNING)) {
            return Verdict.WARNING;
        }
        return unchecked.isEmpty() ? Verdict.HEALTHY : Verdict.INCOMPLETE;
    }

    /** Says how many findings were left out; for when {@link #omitted} is not 0. */
    public String omittedText(Locale language) {
        return Sentences.in(language)
                .text("omitted", Map.of("count", new Fact.Amount(omitted, Fact.Unit.COUNT)));
    }

    public JsonBody json(Locale language) {
        return out ->
                out.beginObject()
                        .member("verdict", verdict().id())
                        .objects(
                                "findings", findings.stream().map(it -> it.json(language)).toList())
                        .member("omitted", omitted)
                        .objects(
                                "unchecked",
                                unchecked.stream().map(it -> it.json(language)).toList())
                        .objects("remarks", remarks.stream().map(it -> it.json(language)).toList())
                        .endObject();
    }

    private boolean has(Severity severity) {
        return findings.stream().anyMatch(it -> it.severity() == severity);
    }
}
