package io.apogeemq.common.config;

/**
 * The number of characters to insert, delete or change to make one word of another.
 *
 * @deprecated use {@link NearestName}
 */
@Deprecated
public final class EditDistance {
    private EditDistance() {}

    public static int between(String a, String b) {
        return NearestName.distance(a, b);
    }
}
