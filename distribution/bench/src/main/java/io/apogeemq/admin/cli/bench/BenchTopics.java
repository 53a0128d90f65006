package io.apogeemq.admin.cli.bench;

import io.apogeemq.common.error.MqException;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The topics of a load. A single one stays for the next run. Many get names that no other run has,
 * so that deleting them afterwards takes nobody's messages.
 */
final class BenchTopics implements AutoCloseable {
    private static final int CREATED_AT_ONCE = 500;

    private final BenchOptions options;
    private final BenchTarget target;
    private final Consumer<String> warnings;
    private final String prefix;
    private final List<String> names;
    private int created; // the first of the names, as far as they may exist

    BenchTopics(BenchOptions options, BenchTarget target, Consumer<String> warnings) {
        this.options = options;
        this.target = target;
        this.warnings = warnings;
        this.prefix = options.topic() + "-" + Long.toString(System.currentTimeMillis(), 36) + "-";
        this.names =
                options.hasSingleTopic()
                        ? List.of(options.topic())
                        : IntStream.range(0, options.topics()).mapToObj(i -> prefix + i).toList();
        if (!options.hasSingleTopic()) {
            warnings.accept(
                    "creating "
                            + names.size()
                            + " topics '"
                            + prefix
                            + "*'; "
                            + (options.keepsTopics()
                                    ? "they stay"
                                    : "they are deleted at the end"));
        }
    }

    List<String> names() {
        return names;
    }

    boolean areCreated() {
        return created == names.size();
    }

    void createNext() {
        target.createTopic(names.get(created++));
    }

    /** Creates all, in lists where the broker takes them: RocketMQ needs minutes otherwise. */
    void createAll() {
        if (options.hasSingleTopic()) {
            target.provideTopic(names.get(created++));
        }
        boolean takesLists = true;
        while (!areCreated()) {
            if (takesLists) {
                int from = created;
                created = Math.min(names.size(), from + CREATED_AT_ONCE);
                takesLists = target.createTopics(names.subList(from, created));
                created = takesLists ? created : from;
            } else {
                createNext();
            }
        }
    }

    /** Deletes the topics unless they are to stay. A failure does not cost the result. */
    @Override
    public void close() {
        if (options.hasSingleTopic() || options.keepsTopics()) {
            return;
        }
        try {
            names.subList(0, created).forEach(target::deleteTopic);
        } catch (MqException e) {
            warnings.accept(
                    "topics '"
                            + prefix
                            + "*' are left; remove them with 'mqadmin deleteTopic': "
                            + e.getMessage());
        }
    }
}
