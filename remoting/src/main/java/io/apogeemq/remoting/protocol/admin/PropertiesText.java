package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Settings as {@code key=value} lines, sorted: body of GET_BROKER_CONFIG (26), UPDATE_BROKER_CONFIG
 * (25), GET_NAMESRV_CONFIG (319) and UPDATE_NAMESRV_CONFIG (318).
 *
 * <p>Source: wire spec, requests-admin, "GET_BROKER_CONFIG". They are read by the rules of Java
 * properties. RocketMQ writes no escapes, so we write only those without which the text would change.
 */
public final class PropertiesText {
    private static final Pattern SPECIAL_IN_KEY = Pattern.compile("[\\\\ \t\f=:#!]");
    private static final Pattern SPECIAL_IN_VALUE = Pattern.compile("\\\\|^[ \t\f]");

    private PropertiesText() {}

    /** Encodes the settings. */
    public static byte[] write(Map<String, String> settings) {
        StringBuilder text = new StringBuilder();
        new TreeMap<>(settings)
                .forEach(
                        (key, value) ->
                                text.append(escape(key, SPECIAL_IN_KEY))
                                        .append('=')
                                        .append(escape(value, SPECIAL_IN_VALUE))
                                        .append('\n'));
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static String escape(String text, Pattern special) {
        return special.matcher(text).replaceAll("\\\\$0").replace("\n", "\\n").replace("\r", "\\r");
    }

    public static SortedMap<String, String> read(byte[] body) {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(new String(body, StandardCharsets.UTF_8)));
        } catch (IOException | IllegalArgumentException e) {
            throw new MqException(
                    ErrorCategory.CALLER, "settings are not key=value lines: " + e.getMessage(), e);
        }
        SortedMap<String, String> settings = new TreeMap<>();
        properties
                .stringPropertyNames()
                .forEach(key -> settings.put(key, properties.getProperty(key)));
        return Collections.unmodifiableSortedMap(settings);
    }
}
