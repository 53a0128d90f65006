package io.apogeemq.remoting.protocol.offset;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import io.apogeemq.remoting.json.WireEnum;
import java.util.Objects;

/**
 * Header of SEARCH_OFFSET_BY_TIMESTAMP (29).
 *
 * <p>Source: wire spec, requests-core, "GET_MAX_OFFSET".
 */
public record SearchOffsetRequestHeader(
        String topic, int queueId, long timestamp, Boundary boundary) implements CommandHeader {

    /** Which message to return if none was stored at exactly that time. */
    public enum Boundary {
        /** The first one stored at that time or later. */
        LOWER,
        /** The last one stored at that time or earlier; 5.x only. */
        UPPER;

        /** The boundary of that name in any case; {@link #LOWER} if unknown. */
        public static Boundary parse(String name) {
            return UPPER.name().equalsIgnoreCase(name) ? UPPER : LOWER;
        }
    }

    public SearchOffsetRequestHeader {
        Objects.requireNonNull(topic, "topic");
        Objects.requireNonNull(boundary, "boundary");
    }

    public static SearchOffsetRequestHeader read(HeaderFields in) {
        return new SearchOffsetRequestHeader(
                in.requireString("topic"),
                in.requireInt("queueId"),
                in.requireLong("timestamp"),
                Boundary.parse(WireEnum.BOUNDARY.nameOf(in.stringOr("boundaryType", ""))));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("topic", topic);
        out.put("queueId", queueId);
        out.put("timestamp", timestamp);
        out.put("boundaryType", boundary.name());
    }
}
