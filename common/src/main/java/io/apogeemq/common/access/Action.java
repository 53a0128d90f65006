package io.apogeemq.common.access;

import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** What a request does with a resource. {@code toString} is RocketMQ's word for it. */
public enum Action {
    PUB("Pub"),
    SUB("Sub"),
    CREATE("Create"),
    UPDATE("Update"),
    DELETE("Delete"),
    GET("Get"),
    LIST("List");

    private static final String ALL = "All";

    private final String word;

    Action(String word) {
        this.word = word;
    }

    /** Reads one action, in any case. */
    public static Action parse(String word) {
        return Words.parse(values(), word, "action");
    }

    /** Reads the actions of a rule, where {@code All} stands for every one. */
    public static Set<Action> parseAll(Collection<String> words) {
        Set<Action> actions = EnumSet.noneOf(Action.class);
        for (String word : words) {
            actions.addAll(
                    word.strip().equalsIgnoreCase(ALL) ? List.of(values()) : List.of(parse(word)));
        }
        return actions;
    }

    /** The inverse of {@link #parseAll}. */
    public static List<String> words(Set<Action> actions) {
        return actions.size() == values().length
                ? List.of(ALL)
                : actions.stream().sorted().map(Action::toString).toList();
    }

    @Override
    public String toString() {
        return word;
    }
}
