package io.apogeemq.common.access;

import static java.util.Objects.requireNonNull;

import java.nio.file.Path;
import java.util.Map;

/**
 * Who signs requests: the name of a user, and the secret that the servers know for it.
 *
 * @param accessKey the name of the user; empty in {@link #NONE}
 * @param secretKey never sent, and hidden by {@link #toString}
 * @param securityToken sent with each request, for services that hand out such tokens; may be empty
 */
public record Credentials(String accessKey, String secretKey, String securityToken) {
    /** Requests are not signed. */
    public static final Credentials NONE = new Credentials("", "", "");

    public static final String ACCESS_KEY_VARIABLE = "ROCKETMQ_ACCESS_KEY";
    public static final String SECRET_KEY_VARIABLE = "ROCKETMQ_SECRET_KEY";
    public static final String SECURITY_TOKEN_VARIABLE = "ROCKETMQ_SECURITY_TOKEN";
    public static final String FILE_VARIABLE = "ROCKETMQ_CREDENTIALS_FILE";

    /**
     * @throws IllegalArgumentException if only one of the two keys is given
     */
    public Credentials {
        requireNonNull(accessKey, "accessKey");
        requireNonNull(secretKey, "secretKey");
        requireNonNull(securityToken, "securityToken");
        if (accessKey.isEmpty() != secretKey.isEmpty()) {
            throw new IllegalArgumentException(
                    (accessKey.isEmpty() ? "accessKey" : "secretKey")
                            + " is empty; credentials need both accessKey and secretKey");
        }
    }

    /** Credentials without a token. */
    public Credentials(String accessKey, String secretKey) {
        this(accessKey, secretKey, "");
    }

    /**
     * Reads a file like RocketMQ's {@code conf/tools.yml}; {@code =} may replace the colon.
     *
     * <pre>
     * accessKey: orders
     * secretKey: "a long random text"
     * </pre>
     *
     * @throws IllegalArgumentException if the file can't be read or has a mistake, whose line is named
     */
    public static Credentials read(Path file) {
        Credentials found = readOrNone(file);
        if (!found.isPresent()) {
            throw new IllegalArgumentException(
                    "credentials file '" + file + "' has neither accessKey nor secretKey");
        }
        return found;
    }

    /** The same, but a file with neither key gives {@link #NONE}. */
    public static Credentials readOrNone(Path file) {
        return CredentialsFile.read(file);
    }

    /** The credentials of this process; see {@link #fromEnvironment(Map)}. */
    public static Credentials fromEnvironment() {
        return fromEnvironment(System.getenv());
    }

    /**
     * Takes {@code ROCKETMQ_ACCESS_KEY}, {@code ROCKETMQ_SECRET_KEY} and {@code
     * ROCKETMQ_SECURITY_TOKEN}; else the file that {@code ROCKETMQ_CREDENTIALS_FILE} names; else
     * gives {@link #NONE}.
     *
     * @throws IllegalArgumentException if only one key is set, or the file is unusable
     */
    public static Credentials fromEnvironment(Map<String, String> environment) {
        String accessKey = variable(environment, ACCESS_KEY_VARIABLE);
        String secretKey = variable(environment, SECRET_KEY_VARIABLE);
        if (accessKey.isEmpty() != secretKey.isEmpty()) {
            throw new IllegalArgumentException(
                    "the environment has only one of %s and %s; set both, or neither"
                            .formatted(ACCESS_KEY_VARIABLE, SECRET_KEY_VARIABLE));
        }
        if (!accessKey.isEmpty()) {
            return new Credentials(
                    accessKey, secretKey, variable(environment, SECURITY_TOKEN_VARIABLE));
        }
        String file = variable(environment, FILE_VARIABLE);
        return file.isEmpty() ? NONE : read(Path.of(file));
    }

    /** A variable that was filled from a file often ends with a line break. */
    private static String variable(Map<String, String> environment, String name) {
        return environment.getOrDefault(name, "").strip();
    }

    /** False for {@link #NONE}. */
    public boolean isPresent() {
        return !accessKey.isEmpty();
    }

    @Override
    public String toString() {
        return isPresent() ? "credentials of '" + accessKey + "'" : "no credentials";
    }
}
