package io.apogeemq.common.config;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** Suggests a known name for a mistyped one. Threads: stateless. */
public final class NearestName {
    private NearestName() {}

    /** The most similar name, if any is similar enough. */
    public static Optional<String> to(String word, Iterable<String> names) {
        String best = null;
        int bestDistance = Math.max(2, word.length() / 3) + 1;
        for (String name : names) {
            // A word can have a million letters, and comparing takes the product of both lengths.
            if (Math.abs(name.length() - word.length()) < bestDistance) {
                int distance =
                        distance(word.toLowerCase(Locale.ROOT), name.toLowerCase(Locale.ROOT));
                if (distance < bestDistance) {
                    best = name;
                    bestDistance = distance;
                }
            }
        }
        return Optional.ofNullable(best);
    }

    /**
     * Whether the word is surely a misspelling of the name: another case or punctuation, the same
     * letters in another order, or one wrong letter in five and three at most.
     */
    static boolean isNearMiss(String word, String name) {
        String typed = word.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
        String meant = name.toLowerCase(Locale.ROOT);
        int limit = Math.min(3, meant.length() / 5);
        return Math.abs(typed.length() - meant.length()) <= limit
                && (distance(typed, meant) <= limit
                        || Arrays.equals(
                                typed.chars().sorted().toArray(),
                                meant.chars().sorted().toArray()));
    }

    /** Edit distance: the number of characters to insert, delete or change. */
    static int distance(String a, String b) {
        int[] previous = new int[b.length() + 1];
        int[] current = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            previous[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            current[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int change = a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1;
                int inOrOut = 1 + Math.min(previous[j], current[j - 1]);
                current[j] = Math.min(inOrOut, previous[j - 1] + change);
            }
            int[] swap = previous;
            previous = current;
            current = swap;
        }
        return previous[b.length()];
    }
}
