package io.apogeemq.console.frame;

/** What the field above a list does. */
public final class NameFilter {
    private NameFilter() {}

    /** Whether the name contains the typed text, in upper or lower case. */
    public static boolean matches(String name, String typed) {
        String part = typed.strip();
        for (int start = 0; start <= name.length() - part.length(); start++) {
            if (name.regionMatches(true, start, part, 0, part.length())) {
                return true;
            }
        }
        return false;
    }
}
