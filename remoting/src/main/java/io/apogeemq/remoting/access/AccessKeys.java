package io.apogeemq.remoting.access;

import io.apogeemq.common.access.AddressSet;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.common.error.MqException;
import java.util.List;
import java.util.Optional;

/**
 * The settings of access control that brokers, name servers and controllers share. Names are
 * RocketMQ's where it has the setting.
 *
 * <p>Credentials and whitelists are plain text here, and {@link AccessConfig} checks them: a file
 * with access control switched off starts whatever they contain.
 */
public final class AccessKeys {
    public static final ConfigKey AUTHENTICATION_ENABLED =
            ConfigKey.bool("authenticationEnabled")
                    .means("Requests must be signed by a known user.")
                    .build();
    public static final ConfigKey AUTHORIZATION_ENABLED =
            ConfigKey.bool("authorizationEnabled")
                    .means("Requests must be signed, and allowed by the rules of their user.")
                    .build();
    public static final ConfigKey ACL_ENABLE =
            ConfigKey.bool("aclEnable")
                    .means(
                            "As authorizationEnabled, and reads RocketMQ 4's accounts from plain_acl.yml.")
                    .build();
    public static final ConfigKey LOG_ONLY =
            ConfigKey.bool("accessLogOnly")
                    .reloadable()
                    .means(
                            "What access control would refuse is only logged; adminAddresses still"
                                    + " applies.")
                    .build();
    public static final ConfigKey INITIAL_USER =
            ConfigKey.string("initAuthenticationUser")
                    .secret()
                    .means("The first super user: {\"username\":\"...\",\"password\":\"...\"}.")
                    .build();
    public static final ConfigKey INNER_CREDENTIALS =
            ConfigKey.string("innerClientAuthenticationCredentials")
                    .secret()
                    .means(
                            "What servers sign their requests with, and accept from each other:"
                                    + " {\"accessKey\":\"...\",\"secretKey\":\"...\"}.")
                    .build();
    public static final ConfigKey SECOND_INNER_CREDENTIALS =
            ConfigKey.string("innerClientSecondCredentials")
                    .secret()
                    .means("Also accepted from servers, but never signed with; for a rotation.")
                    .build();
    public static final ConfigKey AUTHENTICATION_WHITELIST =
            ConfigKey.string("authenticationWhitelist")
                    .means("Request codes that need no signature, separated by ','.")
                    .build();
    public static final ConfigKey AUTHORIZATION_WHITELIST =
            ConfigKey.string("authorizationWhitelist")
                    .means("Request codes that need no rule, separated by ','.")
                    .build();
    public static final ConfigKey ADMIN_ADDRESSES =
            addresses("adminAddresses")
                    .defaultsTo(ClientAddresses.NEARBY_LIST)
                    .means(
                            "Without access control: from where changes, backups and the requests"
                                    + " of other servers are taken.")
                    .build();
    public static final ConfigKey CLIENT_ADDRESSES =
            addresses("clientAddresses")
                    .means(
                            "Without access control: further addresses that may send and read. With accessLogOnly, setting it keeps all others out.")
                    .build();
    public static final ConfigKey SERVE_PRIVATE_NETWORKS =
            ConfigKey.bool("servePrivateNetworks")
                    .defaultsTo("true")
                    .defaultShownAs("true, but false for mqstandalone outside the image")
                    .means("Without access control: private networks may send and read.")
                    .build();
    public static final ConfigKey TRUSTED_SERVER_ADDRESSES =
            addresses("trustedServerAddresses")
                    .means(
                            "With access control: servers that need no signature, such as RocketMQ's"
                                    + " slaves. On a node, they can only register with its NameServer.")
                    .build();
    public static final ConfigKey TRUSTED_BALANCER_ADDRESSES =
            addresses("trustedBalancerAddresses")
                    .means(
                            "Load balancers that must name each client with the PROXY protocol, and"
                                    + " are believed.")
                    .build();
    public static final ConfigKey AUDIT_LOG =
            ConfigKey.bool("auditLogEnabled")
                    .defaultShownAs("true with access control")
                    .means("Changes, refusals and the reads of tools are written to the audit log.")
                    .build();

    public static final ConfigKey MIN_PASSWORD_LENGTH =
            ConfigKey.integer("minPasswordLength")
                    .range(0, 128)
                    .defaultsTo(0)
                    .defaultShownAs("0; on nodes 12")
                    .reloadable()
                    .means(
                            "A new password with fewer characters is refused. Present and imported ones stay valid.")
                    .build();

    private AccessKeys() {}

    /** The keys of every server; brokers also have {@link #ACL_ENABLE}. */
    public static ConfigKey[] shared() {
        return new ConfigKey[] {
            AUTHENTICATION_ENABLED,
            AUTHORIZATION_ENABLED,
            LOG_ONLY,
            INITIAL_USER,
            INNER_CREDENTIALS,
            SECOND_INNER_CREDENTIALS,
            AUTHENTICATION_WHITELIST,
            AUTHORIZATION_WHITELIST,
            ADMIN_ADDRESSES,
            CLIENT_ADDRESSES,
            SERVE_PRIVATE_NETWORKS,
            TRUSTED_SERVER_ADDRESSES,
            TRUSTED_BALANCER_ADDRESSES,
            AUDIT_LOG
        };
    }

    /** Those that {@link ClientAddresses} reads. */
    public static ConfigKey[] ofClientAddresses() {
        return new ConfigKey[] {CLIENT_ADDRESSES, ADMIN_ADDRESSES, SERVE_PRIVATE_NETWORKS};
    }

    /** Whether any of these keys is set. */
    public static boolean isAnySet(ConfigValues values) {
        return values.settings().stream()
                .filter(it -> !it.key().equals(SERVE_PRIVATE_NETWORKS)) // mqstandalone sets it
                .anyMatch(it -> !it.isDefault() && contains(it.key().name()));
    }

    /** Whether the key with this name decides who may do what. */
    static boolean contains(String name) {
        return name.equals(ACL_ENABLE.name())
                || name.equals(MIN_PASSWORD_LENGTH.name())
                || List.of(shared()).stream().anyMatch(key -> key.name().equals(name));
    }

    private static ConfigKey.Builder addresses(String name) {
        return ConfigKey.string(name).checkedBy(AccessKeys::problemWithAddresses);
    }

    private static Optional<String> problemWithAddresses(String text) {
        try {
            AddressSet.parse(text);
            return Optional.empty();
        } catch (MqException e) {
            return Optional.of("addresses separated by ','; " + e.getMessage());
        }
    }
}
