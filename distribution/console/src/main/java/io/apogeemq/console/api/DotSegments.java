package io.apogeemq.console.api;

import java.util.regex.Pattern;

/**
 * Browsers remove the segments "." and ".." from a path, even if they are percent-encoded. So such a
 * name gets a tilde in front, and so does a name that looks like the result.
 */
public final class DotSegments {
    private static final Pattern NAME = Pattern.compile("~*\\.\\.?");

    private DotSegments() {}

    public static String segmentOf(String name) {
        return NAME.matcher(name).matches() ? "~" + name : name;
    }

    static String nameIn(String segment) {
        return segment.startsWith("~") && NAME.matcher(segment).matches()
                ? segment.substring(1)
                : segment;
    }
}
