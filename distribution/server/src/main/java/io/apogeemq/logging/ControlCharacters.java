package io.apogeemq.logging;

import java.util.HexFormat;

/**
 * Escapes the characters by which text from clients could add lines, control a terminal or reverse
 * what follows. Tabs and backslashes stay, so escaping twice changes nothing and JSON stays valid.
 */
public final class ControlCharacters {
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private ControlCharacters() {}

    /** Returns the text as one line with Java's escapes; null for null. */
    public static String escape(String text) {
        if (text == null || !hasControl(text)) {
            return text;
        }
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\n') {
                line.append("\\n");
            } else if (c == '\r') {
                line.append("\\r");
            } else if (isControl(c)) {
                line.append("\\u").append(HEX.toHexDigits(c));
            } else {
                line.append(c);
            }
        }
        return line.toString();
    }

    private static boolean hasControl(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (isControl(text.charAt(i))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isControl(int c) {
        return (Character.isISOControl(c) && c != '\t')
                || (c >= 0x2028 && c <= 0x202E) // line separators, bidirectional overrides
                || (c >= 0x2066 && c <= 0x2069); // bidirectional isolates
    }
}
