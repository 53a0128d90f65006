package io.apogeemq.common.access;

/** The kind of thing that a rule is about. {@code toString} is RocketMQ's word for it. */
public enum ResourceType {
    CLUSTER("Cluster"),
    /** RocketMQ accepts rules for it, but no request needs it. */
    NAMESPACE("Namespace"),
    TOPIC("Topic"),
    GROUP("Group");

    private final String word;

    ResourceType(String word) {
        this.word = word;
    }

    /** Reads the word, in any case. */
    public static ResourceType parse(String word) {
        return Words.parse(values(), word, "type of resource");
    }

    @Override
    public String toString() {
        return word;
    }
}
