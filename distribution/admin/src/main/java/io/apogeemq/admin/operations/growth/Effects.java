package io.apogeemq.admin.operations.growth;

import io.apogeemq.client.error.ClientException;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicType;
import io.apogeemq.remoting.protocol.growth.TopicWork;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Asks the {@link TopicType} what a plan means for consumers. */
public record Effects(Brokers brokers) {

    /** For a topic whose messages go to another broker, where it will have so many writable queues, or as many as now. */
    List<String> onBroker(String source, String topic, String target, OptionalInt planned) {
        return ifReachable(
                () ->
                        find(source, topic).stream()
                                .flatMap(
                                        it ->
                                                between(
                                                        source,
                                                        it,
                                                        target,
                                                        planned.orElse(it.writeQueueNums()))));
    }

    /** For the topics of a broker whose producers turn to the others, or else to the target. */
    List<String> without(String drained, String target) {
        return ifReachable(
                () ->
                        brokers.ask(drained, brokers.admin().growth()::topics).stream()
                                .filter(it -> it.owner().isEmpty())
                                .map(TopicWork::config)
                                .filter(it -> it.type().lostElsewhere().isPresent())
                                .flatMap(it -> elsewhere(drained, it, target).stream()));
    }

    /** For copies in another topic, which may not exist yet. */
    public Optional<String> inCopies(String broker, String topic, String targetTopic) {
        TopicType type = brokers.topic(broker, topic).config().type();
        return type.lostElsewhere()
                .filter(lost -> find(broker, targetTopic).filter(it -> it.type() == type).isEmpty())
                .map(
                        lost ->
                                "the copies lose %s, unless you first create topic '%s' with +message.type=%s"
                                        .formatted(lost, targetTopic, type));
    }

    private List<String> elsewhere(String drained, TopicConfig here, String target) {
        String topic = here.topicName();
        TopicType type = here.type();
        List<String> others =
                brokers.namesInRoute(topic).stream().filter(it -> !it.equals(drained)).toList();
        List<String> effects = new ArrayList<>();
        for (String other : others.isEmpty() ? List.of(target) : others) {
            TopicConfig there = find(other, topic).orElse(here);
            if (there.type() == type) {
                between(drained, here, other, there.writeQueueNums()).forEach(effects::add);
            } else {
                effects.add(
                        "topic '%s' is no %s topic on '%s', so its messages lose %s"
                                .formatted(
                                        topic,
                                        type.name().toLowerCase(Locale.ROOT),
                                        other,
                                        type.lostElsewhere().orElseThrow()));
            }
        }
        return effects;
    }

    private Stream<String> between(String source, TopicConfig topic, String target, int queues) {
        var from = placement(source, topic.writeQueueNums());
        return topic.type().effects(topic.topicName(), from, placement(target, queues)).stream();
    }

    private TopicType.Placement placement(String broker, int queues) {
        return new TopicType.Placement(
                broker,
                queues,
                key -> brokers.ask(broker, brokers.admin().cluster()::brokerConfig).get(key));
    }

    private Optional<TopicConfig> find(String broker, String topic) {
        return brokers.findTopic(broker, topic).map(TopicWork::config);
    }

    private static List<String> ifReachable(Supplier<Stream<String>> effects) {
        try {
            return effects.get().toList();
        } catch (ClientException e) {
            return List.of(); // the steps wait for a master
        }
    }
}
