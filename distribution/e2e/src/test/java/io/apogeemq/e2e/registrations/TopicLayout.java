package io.apogeemq.e2e.registrations;

import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import java.util.ArrayList;
import java.util.List;

/**
 * The topics of a cluster. Each broker has 220: 20 wide ones that all brokers have, and 200 narrow
 * ones that it shares with three others, half of them retry topics.
 */
record TopicLayout(int brokers) {
    static final int WIDE_TOPICS = 20;
    private static final int NARROW_PER_BROKER = 200;
    private static final int BROKERS_OF_NARROW = 4;

    TopicLayout {
        if (brokers < BROKERS_OF_NARROW) {
            throw new IllegalArgumentException(brokers + " brokers are too few; take 4 or more");
        }
    }

    int narrowTopics() {
        return brokers * NARROW_PER_BROKER / BROKERS_OF_NARROW;
    }

    static String wide(int number) {
        return "platform-events-" + number;
    }

    static String narrow(int number) {
        return (number % 2 == 0 ? "shop-order-events-" : "%RETRY%shop-order-billing-") + number;
    }

    List<TopicConfig> topicsOf(int broker) {
        List<TopicConfig> topics = new ArrayList<>();
        for (int number = 0; number < WIDE_TOPICS; number++) {
            topics.add(topic(wide(number), 8));
        }
        int step = NARROW_PER_BROKER / BROKERS_OF_NARROW;
        for (int i = 0; i < NARROW_PER_BROKER; i++) {
            int number = (broker * step + i) % narrowTopics();
            topics.add(topic(narrow(number), number % 2 == 0 ? 4 << (number % 3) : 1));
        }
        return topics;
    }

    static TopicConfig topic(String name, int queues) {
        return TopicConfig.of(name, queues, queues, QueuePermission.READ_WRITE);
    }
}
