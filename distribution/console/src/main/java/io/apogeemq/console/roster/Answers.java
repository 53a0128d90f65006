package io.apogeemq.console.roster;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.error.MqException;
import io.apogeemq.http.HttpError;
import io.apogeemq.remoting.code.ResponseCode;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What brokers answered to one question.
 *
 * @param failures by broker name
 * @param missing why others were not asked
 */
public record Answers<T>(List<T> values, Map<String, MqException> failures, List<String> missing) {
    /** Why these are not the answers of all. */
    public List<String> problems() {
        return Stream.concat(
                        missing.stream(),
                        failures.entrySet().stream()
                                .map(
                                        it ->
                                                "broker '"
                                                        + it.getKey()
                                                        + "': "
                                                        + reason(it.getValue())))
                .toList();
    }

    private static String reason(MqException failure) {
        return failure instanceof BrokerRefusedException refused
                        && refused.code() == ResponseCode.NO_PERMISSION
                        && !refused.isUnsupported()
                ? refused.remark()
                : failure.getMessage();
    }

    /** The names of those that failed without a word. */
    public Set<String> silent() {
        return failures.keySet().stream()
                .filter(name -> !(failures.get(name) instanceof BrokerRefusedException))
                .collect(Collectors.toSet());
    }

    /** Throws the refusal if no broker lets the user ask this, as waiting would not help. */
    public Answers<T> requireAllowed() {
        return failures.values().stream().anyMatch(Asked::isDenial) ? requireAny() : this;
    }

    /** For a page that has nothing to show without an answer: throws the first problem then. */
    public Answers<T> requireAny() {
        if (values.isEmpty() && !failures.isEmpty()) {
            throw failures.values().iterator().next();
        }
        if (values.isEmpty() && !missing.isEmpty()) {
            throw new HttpError(503, missing.get(0));
        }
        return this;
    }
}
