package io.apogeemq.broker.history;

import io.apogeemq.broker.topic.TopicChangeListener;
import io.apogeemq.common.topic.TopicAttributes;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.store.MessageStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows from which physical offset on a master has noted all deliveries of the messages in its log. That is where its
 * term began, or where it last dropped a note. So no record has to say that nothing has happened.
 *
 * <p>A clean stop leaves this knowledge in {@code config/history.json}. It counts if the log still ends where it did.
 *
 * <p>Threads: any.
 */
final class Coverage implements TopicChangeListener {

    private static final Logger log = LoggerFactory.getLogger(Coverage.class);
    private static final String ALL_TOPICS = "";

    /** Messages below this physical offset may have deliveries without a note. */
    record Hole(Gap gap, long below) implements BoundBody {}

    record Seal(long logEnd, Map<String, Hole> holes) implements BoundBody {}

    private final MessageStore store;
    private final Path file;
    private final Map<String, Hole> holes = new ConcurrentHashMap<>(); // the last, by topic
    private final Set<String> switchedOff = ConcurrentHashMap.newKeySet();

    Coverage(MessageStore store, Path configDir) {
        this.store = store;
        this.file = configDir.resolve("history.json");
    }

    /** Call in any role, before the log grows. */
    void begin() {
        long end = store.offsets().max();
        add(Gap.OTHER_TERM);
        try {
            Optional<byte[]> content = store.smallFiles().read(file);
            if (content.isPresent()) {
                store.smallFiles().deleteDurably(file); // it must not outlast a crash
                Seal seal = WireJson.read(content.get(), Seal.class);
                if (seal.logEnd() == end && seal.holes().containsKey(ALL_TOPICS)) {
                    holes.putAll(seal.holes());
                }
            }
        } catch (IOException | RuntimeException e) {
            log.warn(
                    "the history of older messages will say 'unknown' file={} why={}",
                    file,
                    e.toString());
        }
    }

    /** Call when a master has appended its last note. */
    void seal() {
        try {
            store.smallFiles().writeForced(file, new Seal(store.offsets().max(), holes).toJson());
        } catch (IOException e) {
            log.warn(
                    "the history of older messages will say 'unknown' file={} why={}",
                    file,
                    e.toString());
        }
    }

    /** Any message that is stored by now may lack a note. */
    void add(Gap gap) {
        holes.put(ALL_TOPICS, new Hole(gap, store.offsets().max()));
    }

    /** Hot. */
    boolean isOff(String topic) {
        return switchedOff.contains(topic);
    }

    Optional<Gap> gapOf(String topic, long physicalOffset) {
        if (isOff(topic)) {
            return Optional.of(Gap.SWITCHED_OFF);
        }
        return Stream.of(topic, ALL_TOPICS)
                .map(holes::get)
                .filter(it -> it != null && physicalOffset < it.below())
                .map(Hole::gap)
                .findFirst();
    }

    @Override
    public void onChanged(List<TopicConfig> topics) {
        for (TopicConfig topic : topics) {
            String name = topic.topicName();
            if (TopicAttributes.HISTORY.in(topic.attributes()).equals(Optional.of("off"))) {
                switchedOff.add(name);
            } else if (switchedOff.remove(name)) {
                holes.put(name, new Hole(Gap.SWITCHED_OFF, store.offsets().max()));
            }
        }
    }

    @Override
    public void onDeleted(String topic) {
        switchedOff.remove(topic);
        holes.remove(topic);
    }
}
