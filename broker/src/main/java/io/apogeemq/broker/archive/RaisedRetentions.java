package io.apogeemq.broker.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.common.topic.Retention;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.protocol.topic.TopicConfigJson;
import io.apogeemq.store.archive.ObjectIndex;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Marks in the archive each retention that is longer than its topic's last object says. A quiet topic
 * writes no further object, and whoever adopts it would apply the old retention.
 *
 * <p>Threads: under the lock of {@link Upkeep}.
 */
final class RaisedRetentions {

    private static final Pattern MARKER = Pattern.compile(".*/(\\w+)-(\\d{1,18})\\.retention");

    private final Archive archive;
    private final Map<String, Long> noted = new HashMap<>(); // by folder, in this term

    RaisedRetentions(Archive archive) {
        this.archive = archive;
    }

    /** Brings the markers of a chain up to date; calls the archive only after a change. */
    void note(Chain chain) throws IOException {
        if (chain.end() == 0) {
            return;
        }
        long millis = chain.objects().deletedBelow() == chain.end() ? 0 : chain.retentionMillis();
        if (noted.getOrDefault(chain.folder(), -1L) == millis) {
            return;
        }
        Map<Long, String> outdated = markers(archive, chain.folder());
        if (outdated.remove(millis) == null
                && millis > 0
                && archive.index(chain, chain.end() - 1)
                        .filter(it -> ChainTable.retentionMillis(topicIn(it)) < millis)
                        .isPresent()) {
            archive.objects.put(
                    archive.takeovers.folder() + idOf(chain.folder()) + '-' + millis + ".retention",
                    List.of(new byte[] {'\n'}));
        }
        for (String name : outdated.values()) {
            archive.objects.delete(name);
        }
        noted.keySet().removeIf(it -> archive.chains.inFolder(it).isEmpty());
        noted.put(chain.folder(), millis);
    }

    /** The topic of a folder's last object, with the retention that it has got since. */
    static TopicConfig lastTopic(Archive archive, String folder, ObjectIndex last)
            throws IOException {
        return atLeast(topicIn(last), marked(archive, folder));
    }

    /** In milliseconds; 0 without a marker. */
    static long marked(Archive archive, String folder) throws IOException {
        return markers(archive, folder).keySet().stream().reduce(0L, Math::max);
    }

    /** A topic with a retention that is no shorter than the given one. */
    static TopicConfig atLeast(TopicConfig topic, long millis) {
        if (millis <= ChainTable.retentionMillis(topic)) {
            return topic;
        }
        Map<String, String> attributes = new TreeMap<>(topic.attributes());
        attributes.put(Retention.ATTRIBUTE, Retention.text(Duration.ofMillis(millis)));
        return topic.withAttributes(attributes);
    }

    private static TopicConfig topicIn(ObjectIndex object) {
        return TopicConfigJson.fromJson(object.topicSettings().getBytes(UTF_8));
    }

    /** Their names, by their milliseconds. */
    private static Map<Long, String> markers(Archive archive, String folder) throws IOException {
        Map<Long, String> found = new HashMap<>();
        archive.objects.list(
                archive.takeovers.folder(),
                object -> {
                    Matcher name = MARKER.matcher(object.name());
                    if (name.matches() && name.group(1).equals(idOf(folder))) {
                        found.put(Long.parseLong(name.group(2)), object.name());
                    }
                });
        return found;
    }

    private static String idOf(String folder) {
        return folder.substring(folder.lastIndexOf('/') + 1);
    }
}
