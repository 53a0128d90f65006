package io.apogeemq.admin.output;

import java.util.regex.Pattern;

/**
 * Masks what may be a secret in what servers tell. Ours mask their own, but RocketMQ's hand out their
 * credentials with their settings, and any setting may be a URL with a password.
 */
public final class Secrets {
    private static final String MASK = "******";
    private static final String NAMES =
            "password|passwd|pwd|passphrase|secret|secret.?key|credentials?|token|api.?key|private.?key"
                    + "|signature|authorization|authenticationUser|ExporterHeader";
    private static final Pattern SECRET_SETTING =
            Pattern.compile(
                    "(?i)passw(?!ordLength$)|secret|credential|token$|accesskey|privatekey|authenticationUser"
                            + "|ExporterHeader");

    /** A value has no certain end, so the rest of the line goes too. A flag is no secret. */
    private static final Pattern NAMED_VALUE =
            Pattern.compile(
                    "(?i)((?:" + NAMES + ")\\\\?[\"']? ?[=:])(?! ?(?:true|false),?\\n)[^\\n]+");

    /** With or without a scheme. A password may contain any of the separators. */
    private static final Pattern USER_INFO =
            Pattern.compile(
                    "(?<=://)\\S{1,512}@|(?<![\\w.%-])[\\w.%-]{1,64}:(?!//)\\S{1,512}@(?=[\\w.-]+:\\d)");

    private Secrets() {}

    /** The value of a setting or of a row of a status, or stars. */
    public static String masked(String key, String value) {
        boolean isSecret = SECRET_SETTING.matcher(key).find() || !maskedIn(value).equals(value);
        return isSecret && !value.isEmpty() ? MASK : value;
    }

    /** Lines of free text, such as a log, without the passwords of URLs and the values that are named as secrets. */
    public static String maskedIn(String text) {
        String withoutUsers = USER_INFO.matcher(text).replaceAll(MASK + "@");
        return NAMED_VALUE.matcher(withoutUsers).replaceAll("$1" + MASK);
    }
}
