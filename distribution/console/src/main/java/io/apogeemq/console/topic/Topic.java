package io.apogeemq.console.topic;

import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.console.api.Doc;
import io.apogeemq.remoting.protocol.topic.TopicSummary;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/** A topic at a glance, on one broker or summed over several. */
public record Topic(
        String name,
        Kind kind,
        @Doc("Its attribute message.type; empty if it has none") String messageType,
        int brokers,
        @Doc("Queues that consumers can read") int readQueues,
        @Doc("Queues that producers can write") int writeQueues,
        @Doc("Stored messages; RocketMQ's brokers do not tell them here") OptionalLong messages,
        @Doc("Messages stored a second, over a minute") OptionalDouble inTps,
        @Doc("What the messages take in the log of one replica; an estimate") OptionalLong bytes,
        @Doc("Bytes stored a second, over a minute") OptionalDouble inBytesPerSecond) {

    /** Whose topic it is. */
    public enum Kind {
        APPLICATION,
        RETRY,
        DEAD_LETTER,
        SYSTEM
    }

    static Topic of(TopicSummary row, Kind kind) {
        boolean isCounted = row.messages() != TopicSummary.UNKNOWN;
        return new Topic(
                row.topic(),
                kind,
                row.messageType(),
                1,
                QueuePermission.isReadable(row.perm()) ? row.readQueues() : 0,
                QueuePermission.isWritable(row.perm()) ? row.writeQueues() : 0,
                isCounted ? OptionalLong.of(row.messages()) : OptionalLong.empty(),
                isCounted ? OptionalDouble.of(row.putTps()) : OptionalDouble.empty(),
                isCounted ? OptionalLong.of(row.bytes()) : OptionalLong.empty(),
                isCounted ? OptionalDouble.of(row.putBytesPerSecond()) : OptionalDouble.empty());
    }

    /** The same topic on the brokers of both. A sum with an unknown part is unknown. */
    Topic plus(Topic other) {
        boolean isCounted = messages.isPresent() && other.messages.isPresent();
        return new Topic(
                name,
                kind,
                messageType.isEmpty() ? other.messageType : messageType,
                brokers + other.brokers,
                readQueues + other.readQueues,
                writeQueues + other.writeQueues,
                isCounted
                        ? OptionalLong.of(messages.getAsLong() + other.messages.getAsLong())
                        : OptionalLong.empty(),
                isCounted
                        ? OptionalDouble.of(inTps.getAsDouble() + other.inTps.getAsDouble())
                        : OptionalDouble.empty(),
                isCounted
                        ? OptionalLong.of(bytes.getAsLong() + other.bytes.getAsLong())
                        : OptionalLong.empty(),
                isCounted
                        ? OptionalDouble.of(
                                inBytesPerSecond.getAsDouble()
                                        + other.inBytesPerSecond.getAsDouble())
                        : OptionalDouble.empty());
    }
}
