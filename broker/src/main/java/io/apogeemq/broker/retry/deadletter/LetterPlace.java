package io.apogeemq.broker.retry.deadletter;

import io.apogeemq.common.topic.TopicName;

/** A queue of dead letters, or of transactions that were given up. */
record LetterPlace(String topic, int queueId) {

    static boolean isOfLetters(String topic) {
        return TopicName.isDeadLetter(topic) || topic.equals(TopicName.TRANSACTION_CHECK_EXHAUSTED);
    }

    static LetterPlace parse(String key) {
        int space = key.lastIndexOf(' ');
        return new LetterPlace(key.substring(0, space), Integer.parseInt(key.substring(space + 1)));
    }

    String key() {
        return topic + " " + queueId;
    }

    /** Whether the {@link LetterTable} has states for it. */
    boolean hasStates() {
        return queueId == 0 && TopicName.isDeadLetter(topic);
    }
}
