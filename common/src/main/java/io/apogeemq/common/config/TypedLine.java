package io.apogeemq.common.config;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A line of a config file as its author meant it: without a trailing comment, quotes around the
 * value and invisible characters, all of which Java properties take literally.
 *
 * @param literal the value by the rules of Java properties
 * @param isProse whether this is text of an XML comment, or of a comment that an editor has wrapped
 * @param hasLoneBackslash whether a backslash swallows a letter or the end of a line
 */
record TypedLine(
        ConfigFile.Entry entry, String literal, boolean isProse, boolean hasLoneBackslash) {
    private static final Pattern SPACE = Pattern.compile("\\p{Z}");

    /** But for joiners inside a word of a script that needs them. */
    private static final Pattern INVISIBLE =
            Pattern.compile("(?!(?<=\\P{ASCII})[\\x{200C}\\x{200D}]\\P{ASCII})\\p{Cf}");

    private static final Pattern COMMENT = Pattern.compile("(?s)\\s(#|//\\s).*");
    private static final Pattern QUOTED = Pattern.compile("[\"'\u201C\u2018](.*)[\"'\u201D\u2019]");

    /** One word, or three and more of which the second is no value; without a separator. */
    private static final Pattern WORDS =
            Pattern.compile("[^\\s=:\uFF1D\uFF1A]++(\\s++[^\\s=:\uFF1D\uFF1A/\\d]++\\s.+)?");

    private static final Pattern LONE_BACKSLASH =
            Pattern.compile("(?<!\\\\)(\\\\\\\\)*+\\\\(?!u\\p{XDigit}{4})([\\p{L}\\d]|$)");

    static List<TypedLine> of(List<String> lines) {
        Map<Integer, String> literals = new HashMap<>();
        PropertiesText.entries(lines).forEach(entry -> literals.put(entry.line(), entry.value()));
        List<String> plain =
                lines.stream()
                        .map(line -> COMMENT.matcher(visible(line)).replaceFirst(""))
                        .toList();
        List<TypedLine> typed = new ArrayList<>();
        BitSet inXmlComment = xmlComments(lines);
        int lastProse = -1;
        for (ConfigFile.Entry entry : PropertiesText.entries(plain)) {
            int index = entry.line() - 1;
            boolean followsComment =
                    index > 0 && (lastProse == index - 1 || isComment(lines.get(index - 1)));
            boolean isProse =
                    (followsComment || inXmlComment.get(index))
                            && WORDS.matcher(plain.get(index).strip()).matches();
            lastProse = isProse ? index : lastProse;
            String value = unquoted(entry.value());
            typed.add(
                    new TypedLine(
                            new ConfigFile.Entry(
                                    entry.key(), value, entry.line(), entry.lastLine()),
                            literals.getOrDefault(entry.line(), value),
                            isProse,
                            LONE_BACKSLASH.matcher(plain.get(index)).find()));
        }
        return typed;
    }

    /** The indexes of the lines from each {@code <!--} to its end, if it has one. */
    private static BitSet xmlComments(List<String> lines) {
        BitSet inside = new BitSet();
        int start = -1;
        for (int index = 0; index < lines.size(); index++) {
            String text = visible(lines.get(index)).strip();
            if (start < 0 && text.startsWith("<!--")) {
                start = index;
            }
            if (start >= 0 && text.contains("-->")) {
                inside.set(start, index + 1);
                start = -1;
            }
        }
        return inside;
    }

    /** The same for a value of the command line or the environment, which have no comments. */
    static String meant(String value) {
        return unquoted(visible(value));
    }

    /** Whether a character of a value must be escaped to be read back. */
    static boolean needsEscape(String text, int index) {
        String c = text.substring(index, index + 1);
        return !visible(c).equals(c) || ("#/".contains(c) && text.startsWith(" ", index - 1));
    }

    private static String visible(String text) {
        return INVISIBLE.matcher(SPACE.matcher(text).replaceAll(" ")).replaceAll("");
    }

    private static String unquoted(String value) {
        Matcher quoted = QUOTED.matcher(value.trim());
        return (quoted.matches() ? quoted.group(1) : value).trim();
    }

    private static boolean isComment(String line) {
        String text = visible(line).strip();
        return text.startsWith("#") || text.startsWith("!") || text.startsWith("<!--");
    }
}
