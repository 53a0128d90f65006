package io.apogeemq.admin.mqstore.dledger;

import io.apogeemq.admin.operations.UsageProblem;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where the log of a member ends, written as {@code n1:3:1041}.
 *
 * @param term of the last entry; -1 if there is none
 * @param index of the last entry; -1 if there is none
 */
public record Position(String member, long term, long index) {
    private static final Pattern TEXT = Pattern.compile("([^:\\s]+):(-1|\\d{1,18}):(-1|\\d{1,18})");

    /** @throws UsageProblem if the text is no position */
    public static Position parse(String text) {
        Matcher parts = TEXT.matcher(text.strip());
        if (!parts.matches()) {
            throw new UsageProblem(
                    "'" + text + "' is not what 'mqstore position' prints, such as n1:3:1041");
        }
        return new Position(
                parts.group(1), Long.parseLong(parts.group(2)), Long.parseLong(parts.group(3)));
    }

    /** Raft's rule: the later term counts, and within a term the longer log. */
    boolean isAheadOf(Position other) {
        return term != other.term ? term > other.term : index > other.index;
    }

    @Override
    public String toString() {
        return member + ':' + term + ':' + index;
    }
}
