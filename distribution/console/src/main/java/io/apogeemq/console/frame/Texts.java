package io.apogeemq.console.frame;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.text.MessageFormat;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;

/**
 * The texts of all areas in all languages, from {@code texts/AREA_LANGUAGE.properties}. They are
 * patterns of {@link MessageFormat} in which an apostrophe is just that.
 *
 * <p>Threads: filled before the first request; then safe for any thread.
 */
final class Texts {
    private final Map<Language, Map<String, String>> patterns = new EnumMap<>(Language.class);

    void add(String area) {
        for (Language language : Language.values()) {
            String file = "/io/apogeemq/console/texts/" + area + "_" + language.code();
            var read = new Properties();
            try {
                byte[] bytes = Assets.resource(file + ".properties");
                read.load(new StringReader(new String(bytes, StandardCharsets.UTF_8)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            Map<String, String> all = patterns.computeIfAbsent(language, it -> new HashMap<>());
            read.stringPropertyNames().forEach(key -> all.put(key, read.getProperty(key)));
        }
    }

    boolean has(String key) {
        return patterns.get(Language.ENGLISH).containsKey(key);
    }

    String text(Language language, String key, Object... arguments) {
        String pattern = patterns.get(language).get(key);
        if (pattern == null) {
            throw new IllegalStateException("no text '" + key + "' in " + language);
        }
        if (arguments.length == 0) {
            return pattern;
        }
        // A choice is parsed twice, so quoting is no way to keep an apostrophe.
        return new MessageFormat(pattern.replace('\'', '’'), language.locale()).format(arguments);
    }
}
