package io.apogeemq.admin.diagnosis.explain;

import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.remoting.protocol.inspect.GroupInspection;

/** Messages that the group has given up, and that nobody has redriven or dismissed. Brokers without states report none. */
final class OpenDeadLetters implements Check {
    @Override
    public void run(GroupFacts group, Findings findings) {
        long open =
                group.brokers().stream()
                        .flatMap(it -> it.inspection().answer().stream())
                        .mapToLong(GroupInspection::openDeadLetters)
                        .sum();
        if (open > 0) {
            findings.add(
                    Finding.of(Kind.OPEN_DEAD_LETTERS, Severity.NOTE, group.about())
                            .count("open", open)
                            .command("dlqList", "-g", group.name(), "--state", "open"));
        }
    }
}
