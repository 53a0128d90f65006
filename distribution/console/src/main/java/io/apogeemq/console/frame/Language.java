package io.apogeemq.console.frame;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** A language of the console. */
public enum Language {
    ENGLISH("en", Locale.ENGLISH, "English"),
    CHINESE("zh", Locale.SIMPLIFIED_CHINESE, "简体中文");

    private final String code;
    private final Locale locale;
    private final String ownName;

    Language(String code, Locale locale, String ownName) {
        this.code = code;
        this.locale = locale;
        this.ownName = ownName;
    }

    /** The first of ours in a list such as {@code de, zh-CN;q=0.9}, which browsers sort. */
    static Optional<Language> firstIn(String tags) {
        for (String tag : tags.toLowerCase(Locale.ROOT).split(",", -1)) {
            String wanted = tag.strip().split("[-_;]", 2)[0];
            Optional<Language> ours =
                    Arrays.stream(values()).filter(it -> it.code.equals(wanted)).findAny();
            if (ours.isPresent()) {
                return ours;
            }
        }
        return Optional.empty();
    }

    /** As in {@code ?lang=zh}, and in the names of the files with texts. */
    public String code() {
        return code;
    }

    public Locale locale() {
        return locale;
    }

    /** Its name in itself. */
    public String ownName() {
        return ownName;
    }
}
