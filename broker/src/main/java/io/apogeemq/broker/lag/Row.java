package io.apogeemq.broker.lag;

/** A group in one topic, as a key. */
record Row(String group, String topic) {
    /** Groups and topics are often numbered alike, and the usual factor of 31 would crowd them into few buckets. */
    @Override
    public int hashCode() {
        return group.hashCode() * 0x9E3779B2 + topic.hashCode();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Row it && group.equals(it.group) && topic.equals(it.topic);
    }
}
