package io.apogeemq.common.access;

import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.io.TextInput;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads credentials from a flat file of keys and values, as YAML or as Java properties. Errors name
 * lines but never quote them, since any line may hold the secret.
 */
final class CredentialsFile {
    private static final long MAX_BYTES = 64 * 1024;
    private static final List<String> KEYS = List.of("accessKey", "secretKey", "securityToken");

    /** Quotes protect what would otherwise begin a comment. */
    private static final Pattern QUOTED =
            Pattern.compile("[^\"'#]*?[\\s=:](?:\"([^\"]*)\"|'((?:[^']|'')*+)')\\s*(?:#.*)?");

    /** The start of a block of YAML, or an open quote. */
    private static final Pattern NOT_PLAIN = Pattern.compile("[|>][+-]?|[\"'].*");

    /** Other settings are passed over, as by RocketMQ's tool. */
    private static final Pattern SETTING = Pattern.compile("\\s*[\\w.-]+\\s*[:=].*");

    private final Path path;
    private final List<String> lines;
    private final Map<String, String> values = new HashMap<>();

    private CredentialsFile(Path path, ConfigFile file) {
        this.path = path;
        this.lines = file.text().lines().toList();
        file.typedEntries().forEach(this::take);
    }

    static Credentials read(Path path) {
        if (Files.isRegularFile(path) && path.toFile().length() > MAX_BYTES) {
            throw new IllegalArgumentException(
                    "'" + path + "' is larger than 64 KiB, so it is not a file of credentials");
        }
        try {
            return new CredentialsFile(path, ConfigFile.read(path)).credentials();
        } catch (ConfigException e) {
            throw new IllegalArgumentException(
                    e.getMessage().replaceFirst("^config file", "credentials file"), e);
        }
    }

    private void take(ConfigFile.Entry entry) {
        if (entry.key().equals("---") || entry.key().equals("...") || entry.key().equals("%YAML")) {
            return;
        }
        String name = entry.key().replaceAll("[\"'_-]", "");
        Optional<String> known = KEYS.stream().filter(name::equalsIgnoreCase).findFirst();
        if (known.isPresent()) {
            take(known.get(), entry);
        } else if (!SETTING.matcher(lines.get(entry.line() - 1)).matches()) {
            throw mistake(entry, "expected 'accessKey: NAME' or 'secretKey: SECRET'");
        }
    }

    private void take(String key, ConfigFile.Entry entry) {
        String value = value(entry, key);
        if (!TextInput.isValid(value)) { // between quotes, a # begins no comment
            throw mistake(entry, "the " + key + " " + TextInput.NOT_UTF_8);
        }
        String earlier = values.put(key, value);
        if (earlier != null && !earlier.equals(value)) {
            throw mistake(entry, key + " is set a second time; keep one");
        }
    }

    private String value(ConfigFile.Entry entry, String key) {
        String line = lines.get(entry.line() - 1);
        Matcher quoted = QUOTED.matcher(line);
        boolean isQuoted = quoted.matches();
        if (isQuoted && quoted.group(2) != null) {
            return quoted.group(2).replace("''", "'");
        }
        if (line.split("\\s#", 2)[0].contains("\\")) { // YAML and properties disagree about it
            throw mistake(entry, "put a " + key + " that has a backslash in single quotes");
        }
        if (isQuoted) {
            return quoted.group(1);
        }
        if (NOT_PLAIN.matcher(entry.value()).matches()) {
            throw mistake(entry, "write the " + key + " on this line, between two single quotes");
        }
        return entry.value();
    }

    private Credentials credentials() {
        String accessKey = values.getOrDefault("accessKey", "");
        String secretKey = values.getOrDefault("secretKey", "");
        if (accessKey.isEmpty() != secretKey.isEmpty()) {
            throw new IllegalArgumentException(
                    "credentials file '%s' has no %s; add a line '%2$s: ...'"
                            .formatted(path, accessKey.isEmpty() ? "accessKey" : "secretKey"));
        }
        return accessKey.isEmpty()
                ? Credentials.NONE
                : new Credentials(accessKey, secretKey, values.getOrDefault("securityToken", ""));
    }

    private IllegalArgumentException mistake(ConfigFile.Entry entry, String what) {
        return new IllegalArgumentException(
                "credentials file '" + path + "', line " + entry.line() + ": " + what);
    }
}
