package io.apogeemq.console.topic;

import io.apogeemq.admin.fanout.Fanout;
import io.apogeemq.admin.finding.Asked;
import io.apogeemq.client.admin.AdminClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * What the brokers of one topic have answered to the same question. One that is down leaves the
 * others to be shown.
 */
record TopicBrokers<T>(List<T> answers, List<String> problems) {

    /** Asks each broker name of the route, by an address. */
    static <T> TopicBrokers<T> ask(AdminClient admin, String topic, Function<String, T> question) {
        List<T> answers = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        List<String> addresses = admin.topics().addresses(topic, Optional.empty());
        for (Asked<T> asked :
                new Fanout().each(addresses, it -> Asked.of(it, () -> question.apply(it)))) {
            asked.answer()
                    .ifPresentOrElse(
                            answers::add,
                            () -> problems.add(asked.server() + ": " + asked.problem()));
        }
        return new TopicBrokers<>(answers, problems);
    }
}
