package io.apogeemq.remoting.protocol.lite;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;

/**
 * Where a subscription begins.
 *
 * <p>Source: lite topics spec, "Requests".
 */
public record OffsetOption(Type type, @Wire.Default long value) implements BoundBody {
    /** At the group's offset. */
    public static final OffsetOption GO_ON = new OffsetOption(Type.POLICY, 0);

    public static final OffsetOption FIRST = new OffsetOption(Type.POLICY, 1);
    public static final OffsetOption END = new OffsetOption(Type.POLICY, 2);

    /** The names are those of the protocol. */
    public enum Type {
        /** The value is that of one of the constants. */
        POLICY,
        OFFSET,
        /** So many messages before the group's offset. */
        TAIL_N,
        /** The first message that was stored at or after a time in milliseconds. Apache's broker ignores it. */
        TIMESTAMP;

        static Type named(String name) {
            return LiteSubscription.named(Type.class, "type", name);
        }
    }
}
