package io.apogeemq.remoting.json;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.HashMap;
import java.util.Map;

/**
 * The enums of the protocol, each with its names in the order of RocketMQ's ordinals. Java peers send
 * the name; the C++ and Go clients may send the ordinal. Our own enums have other orders.
 */
public enum WireEnum {
    BOUNDARY("LOWER UPPER"),
    CONSUME_FROM(
            "CONSUME_FROM_LAST_OFFSET CONSUME_FROM_LAST_OFFSET_AND_FROM_MIN_WHEN_BOOT_FIRST"
                    + " CONSUME_FROM_MIN_OFFSET CONSUME_FROM_MAX_OFFSET CONSUME_FROM_FIRST_OFFSET"
                    + " CONSUME_FROM_TIMESTAMP"),
    CONSUME_RESULT("CR_SUCCESS CR_LATER CR_ROLLBACK CR_COMMIT CR_THROW_EXCEPTION CR_RETURN_NULL"),
    CONSUME_TYPE("CONSUME_ACTIVELY CONSUME_PASSIVELY CONSUME_POP"),
    LANGUAGE("JAVA CPP DOTNET PYTHON DELPHI ERLANG RUBY OTHER HTTP GO PHP OMS RUST NODE_JS"),
    MESSAGE_MODEL("BROADCASTING CLUSTERING LITE_SELECTIVE"),
    REQUEST_MODE("PULL POP"),
    RETRY_POLICY("EXPONENTIAL CUSTOMIZED"),
    TOPIC_FILTER_TYPE("SINGLE_TAG MULTI_TAG");

    /** Marks a component of a {@link BoundBody} that may arrive as an ordinal. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.RECORD_COMPONENT)
    public @interface Of {
        WireEnum value();
    }

    /** An enum whose constants have other names on the wire. */
    public interface Renamed {
        String wireName();
    }

    @SuppressWarnings("ImmutableEnumChecker") // a copy that can't be changed
    private final Map<String, String> byOrdinal;

    WireEnum(String names) {
        Map<String, String> found = new HashMap<>();
        for (String name : names.split(" ", -1)) {
            found.put(Integer.toString(found.size()), name);
        }
        byOrdinal = Map.copyOf(found);
    }

    /** The constant with this name on the wire. A later release may send one that is unknown here. */
    public static <E extends Enum<E>> E constantOr(String name, E ifUnknown) {
        for (E constant : ifUnknown.getDeclaringClass().getEnumConstants()) {
            if (wireNameOf(constant).equals(name)) {
                return constant;
            }
        }
        return ifUnknown;
    }

    static String wireNameOf(Enum<?> constant) {
        return constant instanceof Renamed renamed ? renamed.wireName() : constant.name();
    }

    /** The name that an ordinal stands for; any other text is returned as it is. */
    public String nameOf(String nameOrOrdinal) {
        return byOrdinal.getOrDefault(nameOrOrdinal, nameOrOrdinal);
    }

    /** The name in a member, or the default if that is absent. */
    public String nameOr(JsonObject in, String member, String ifAbsent) {
        return nameOf(in.stringOr(member, ifAbsent));
    }
}
