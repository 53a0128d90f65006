package io.apogeemq.common.access;

import static java.util.Objects.requireNonNull;

import java.util.Optional;

/**
 * What a rule applies to: {@code Topic:orders}, {@code Topic:orders-*}, {@code Topic:*} or {@code *}.
 *
 * @param type empty: every type
 * @param name the whole name, or how it begins
 */
public record Resource(Optional<ResourceType> type, String name, boolean isPrefix) {
    /** Longest name; no topic or group has a longer one. */
    public static final int MAX_NAME_CHARS = 255;

    /** {@code *} */
    public static final Resource ANY = new Resource(Optional.empty(), "", true);

    public Resource {
        requireNonNull(type, "type");
        if (type.isEmpty() && !(isPrefix && name.isEmpty())) {
            throw Words.invalid("the resource " + Words.quote(name) + " needs a type");
        }
        if ((name.isEmpty() && !isPrefix)
                || name.length() > MAX_NAME_CHARS
                || name.contains("*")
                || name.contains(",")
                || !Words.isVisible(name)) {
            throw Words.invalid(
                    Words.quote(name)
                            + " is no name of a resource: use 1 to "
                            + MAX_NAME_CHARS
                            + " characters without spaces or commas, and * only at the end");
        }
    }

    /** Exactly one topic, group or cluster. */
    public static Resource of(ResourceType type, String name) {
        return new Resource(Optional.of(type), name, false);
    }

    /** Everything of one type. */
    public static Resource all(ResourceType type) {
        return new Resource(Optional.of(type), "", true);
    }

    /** The inverse of {@link #toString}; the type may be in any case. */
    public static Resource parse(String text) {
        String pattern = text.strip();
        if (pattern.equals("*")) {
            return ANY;
        }
        int colon = pattern.indexOf(':');
        if (colon < 0) {
            throw Words.invalid(
                    Words.quote(text)
                            + " is no resource: write it like Topic:orders, Group:billing-*, Cluster:* or *");
        }
        boolean isPrefix = pattern.endsWith("*");
        return new Resource(
                Optional.of(ResourceType.parse(pattern.substring(0, colon))),
                pattern.substring(colon + 1, pattern.length() - (isPrefix ? 1 : 0)).strip(),
                isPrefix);
    }

    public boolean covers(ResourceType otherType, String otherName) {
        return type.isEmpty()
                || (type.get() == otherType
                        && (isPrefix ? otherName.startsWith(name) : otherName.equals(name)));
    }

    /** Of the resources that cover one name, the one with the highest rank decides. */
    int rank() {
        return type.isEmpty() ? -1 : isPrefix ? name.length() : Integer.MAX_VALUE;
    }

    @Override
    public String toString() {
        return type.map(it -> it + ":" + name).orElse("") + (isPrefix ? "*" : "");
    }
}
