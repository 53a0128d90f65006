package io.apogeemq.console.frame;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.text.MessageFormat;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;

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

    /**
     * Reasons come from servers and libraries in English, and programs read them too. So pages look up their phrases, which are
     * the texts {@code phrase.*}. Each {@code {N}} stands for one name or number.
     */
    String translated(Language language, String english) {
        String text = english;
        if (language != Language.ENGLISH) {
            Map<String, String> phrases = patterns.get(Language.ENGLISH);
            for (String key :
                    phrases.keySet().stream()
                            .filter(it -> it.startsWith("phrase."))
                            .sorted(
                                    Comparator.comparing((String it) -> -phrases.get(it).length())
                                            .thenComparing(it -> it))
                            .toList()) {
                String wanted =
                        Pattern.quote(phrases.get(key))
                                .replaceAll("\\{(\\d)}", "\\\\E(?<n$1>[^' ]{1,255})\\\\Q");
                text =
                        text.replaceAll(
                                wanted,
                                patterns.get(language)
                                        .get(key)
                                        .replaceAll("\\{(\\d)}", "\\${n$1}"));
            }
        }
        return text;
    }
}
