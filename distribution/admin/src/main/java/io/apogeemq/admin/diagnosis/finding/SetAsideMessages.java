package io.apogeemq.admin.diagnosis.finding;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.remoting.protocol.inspect.SetAside;
import java.util.stream.Stream;

/** The finding of doctor and explainConsumer about messages that only former members wanted. */
public final class SetAsideMessages {

    private SetAsideMessages() {}

    /** It is a note, because every tool that visits a group with a wider filter leaves some. */
    public static void report(Stream<SetAside> ofBrokers, Findings findings) {
        for (SetAside it : SetAside.sum(ofBrokers)) {
            Finding.Builder found =
                    Finding.of(
                                    Kind.SET_ASIDE,
                                    Severity.NOTE,
                                    About.group(it.group()).inTopic(it.topic()))
                            .count("messages", it.messages());
            findings.add(
                    it.tags().isEmpty() ? found : found.variant("tags").names("tags", it.tags()));
        }
    }
}
