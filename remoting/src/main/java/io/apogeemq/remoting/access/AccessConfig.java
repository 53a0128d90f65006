package io.apogeemq.remoting.access;

import io.apogeemq.common.access.AddressSet;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.User;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigProblem;
import io.apogeemq.common.config.ConfigSchema;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The {@link AccessKeys} of one server, checked.
 *
 * @param isEnabled whether access control is on: signatures are verified
 * @param authorizes whether the rules of users apply, too
 * @param innerCredentials also present while access control is off, so that servers can sign before
 *     any of them checks
 * @param unsignedCodes requests that need no signature
 * @param unruledCodes requests that need no rule
 * @param clients all while access control is on, or only logs
 * @param tolerated who is served without a right while it only logs
 */
public record AccessConfig(
        boolean isEnabled,
        boolean authorizes,
        boolean aclEnable,
        boolean isLogOnly,
        Optional<Credentials> initialUser,
        Optional<Credentials> innerCredentials,
        Optional<Credentials> secondInnerCredentials,
        Set<Integer> unsignedCodes,
        Set<Integer> unruledCodes,
        AddressSet adminAddresses,
        ClientAddresses clients,
        ClientAddresses tolerated,
        AddressSet trustedServerAddresses,
        boolean audits) {

    /** The defaults: addresses decide who is served. */
    public static final AccessConfig OFF =
            of(ConfigSchema.builder().add(AccessKeys.shared()).build().resolver().resolve());

    public AccessConfig {
        unsignedCodes = Set.copyOf(unsignedCodes);
        unruledCodes = Set.copyOf(unruledCodes);
    }

    /**
     * @throws ConfigException with the {@link #problems}
     */
    public static AccessConfig of(ConfigValues values) {
        Reader in = new Reader(values);
        AccessConfig config = in.read();
        if (config.isEnabled && !in.problems.isEmpty()) {
            throw new ConfigException(in.problems);
        }
        return config;
    }

    /** Why access control can't start with these settings; nothing while it is off. */
    public static List<ConfigProblem> problems(ConfigValues values) {
        Reader in = new Reader(values);
        return in.read().isEnabled ? in.problems : List.of();
    }

    /**
     * What a program signs with that has only this one of the keys.
     *
     * @throws ConfigException if it is set and can't be read
     */
    public static Optional<Credentials> innerCredentials(ConfigValues values) {
        Reader in = new Reader(values);
        Optional<Credentials> inner =
                in.credentials(AccessKeys.INNER_CREDENTIALS, "accessKey", "secretKey");
        if (!in.problems.isEmpty()) {
            throw new ConfigException(in.problems);
        }
        return inner;
    }

    /** One line that says what is open to whom. */
    public String summary() {
        return summary(isLogOnly, trustedServerAddresses);
    }

    /** With the mode and the trusted servers of now, which may have changed since the start. */
    String summary(boolean onlyLogs, AddressSet trusted) {
        String admins =
                "changes only from "
                        + (adminAddresses.equals(ClientAddresses.NEARBY)
                                ? "this machine and private networks"
                                : adminAddresses);
        if (!isEnabled) {
            return "access control is off: "
                    + clients.summary()
                    + (adminAddresses.equals(ClientAddresses.NEARBY) ? "" : "; " + admins);
        }
        if (onlyLogs) {
            return "access control only logs: "
                    + (tolerated == ClientAddresses.ALL
                            ? "anybody may send and read"
                            : tolerated.summary())
                    + ", "
                    + admins;
        }
        return "access control is on: "
                + (authorizes
                        ? "users may do what their rules allow"
                        : "every user may do all that needs no super user")
                + exceptions(trusted);
    }

    /** What is open although access control is on, as clauses that continue a sentence. */
    public String exceptions() {
        return exceptions(trustedServerAddresses);
    }

    private String exceptions(AddressSet trusted) {
        List<String> parts = new ArrayList<>(List.of(""));
        if (!unsignedCodes.isEmpty()) {
            parts.add("requests " + new TreeSet<>(unsignedCodes) + " need no signature");
        }
        if (authorizes && !unruledCodes.isEmpty()) {
            parts.add("requests " + new TreeSet<>(unruledCodes) + " need no rule");
        }
        if (!trusted.isEmpty()) {
            parts.add("servers at " + trusted + " need no signature");
        }
        if (aclEnable) {
            parts.add("the white addresses of plain_acl.yml need no signature");
        }
        return String.join("; ", parts);
    }

    /** Reads the values, and collects what is wrong with them. */
    private static final class Reader {
        private final ConfigValues values;
        private final List<ConfigProblem> problems = new ArrayList<>();

        Reader(ConfigValues values) {
            this.values = values;
        }

        AccessConfig read() {
            boolean aclEnable =
                    values.settings().stream().anyMatch(it -> it.key() == AccessKeys.ACL_ENABLE)
                            && values.bool(AccessKeys.ACL_ENABLE);
            boolean authorizes = aclEnable || values.bool(AccessKeys.AUTHORIZATION_ENABLED);
            boolean isEnabled = authorizes || values.bool(AccessKeys.AUTHENTICATION_ENABLED);
            AddressSet admins = AddressSet.parse(values.text(AccessKeys.ADMIN_ADDRESSES));
            return new AccessConfig(
                    isEnabled,
                    authorizes,
                    aclEnable,
                    values.bool(AccessKeys.LOG_ONLY),
                    credentials(AccessKeys.INITIAL_USER, "username", "password"),
                    credentials(AccessKeys.INNER_CREDENTIALS, "accessKey", "secretKey"),
                    credentials(AccessKeys.SECOND_INNER_CREDENTIALS, "accessKey", "secretKey"),
                    codes(AccessKeys.AUTHENTICATION_WHITELIST),
                    codes(AccessKeys.AUTHORIZATION_WHITELIST),
                    admins.isEmpty() ? ClientAddresses.NEARBY : admins,
                    isEnabled ? ClientAddresses.ALL : ClientAddresses.of(values),
                    values.text(AccessKeys.CLIENT_ADDRESSES).isEmpty()
                            ? ClientAddresses.ALL
                            : ClientAddresses.of(values),
                    AddressSet.parse(values.text(AccessKeys.TRUSTED_SERVER_ADDRESSES)),
                    values.isSet(AccessKeys.AUDIT_LOG)
                            ? values.bool(AccessKeys.AUDIT_LOG)
                            : isEnabled);
        }

        private Optional<Credentials> credentials(ConfigKey key, String name, String secret) {
            String text = values.text(key);
            if (text.isEmpty()) {
                return Optional.empty();
            }
            try {
                JsonObject in = WireJson.object(text);
                return Optional.of(
                        new Credentials(
                                User.requireValidName(in.requireString(name)),
                                Secret.of(in.requireString(secret)).reveal()));
            } catch (MqException e) { // its text may quote the secret
                problems.add(
                        values.problem(
                                key,
                                "write it on one line as {\"%s\":\"...\",\"%s\":\"...\"}"
                                        .formatted(name, secret)));
                return Optional.empty();
            }
        }

        private Set<Integer> codes(ConfigKey key) {
            Set<Integer> codes = new TreeSet<>();
            for (String word : values.text(key).split("[,;\\s]+", -1)) {
                if (word.matches("\\d{1,9}")) {
                    codes.add(Integer.parseInt(word));
                } else if (!word.isEmpty() && !word.startsWith("apache.rocketmq.")) { // gRPC's
                    problems.add(values.problem(key, "list request codes, like 34,35"));
                    break;
                }
            }
            return codes;
        }
    }
}
