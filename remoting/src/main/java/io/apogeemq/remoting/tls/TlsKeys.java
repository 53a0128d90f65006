package io.apogeemq.remoting.tls;

import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigSchema;
import java.util.List;

/**
 * The settings of TLS, which all servers have. The names are RocketMQ's, for system properties, the
 * command line and {@code tls.config.file}. RocketMQ ignores them in a server's own file, so existing
 * files may have stray ones: there {@code tls.server.mode} is {@code tlsServerMode}, and so on.
 *
 * <p>All are plain text; {@link TlsSettings} checks them, whatever their source.
 */
public final class TlsKeys {
    static final ConfigKey FILE =
            key("tls.config.file", "/etc/rocketmq/tls.properties", "A file with more tls.* keys.");
    static final ConfigKey MODE =
            key(
                    "tls.server.mode",
                    "permissive",
                    "disabled: plaintext only; permissive: TLS too; enforcing: TLS only.");
    static final ConfigKey SERVER_CERTIFICATE =
            key("tls.server.certPath", "generated", "PEM file with the certificate and its chain.");
    static final ConfigKey SERVER_KEY = key("tls.server.keyPath", "", "PEM file with its key.");
    static final ConfigKey SERVER_PASSWORD = password("tls.server.keyPassword");
    static final ConfigKey NEED_CLIENT =
            key(
                    "tls.server.need.client.auth",
                    "none",
                    "Whether clients present a certificate: none, optional or require.");
    static final ConfigKey SERVER_TRUST =
            key(
                    "tls.server.trustCertPath",
                    "",
                    "PEM file with the issuers of client certificates.");
    static final ConfigKey AUTH_CLIENT =
            key("tls.server.authClient", "true", "false: any client certificate is accepted.");
    static final ConfigKey ENABLE =
            key("tls.enable", "true if enforcing", "Connects to other servers with TLS.");
    static final ConfigKey CLIENT_TRUST =
            key(
                    "tls.client.trustCertPath",
                    "tls.server.trustCertPath, else the JVM's",
                    "PEM file with the issuers of other servers' certificates.");
    static final ConfigKey AUTH_SERVER =
            key(
                    "tls.client.authServer",
                    "true, unless in test mode",
                    "false: any certificate of another server is accepted.");
    static final ConfigKey VERIFY_NAME =
            key(
                    "tls.client.verifyHostname",
                    "true",
                    "false: a trusted certificate is accepted whatever names it has.");
    static final ConfigKey CLIENT_CERTIFICATE =
            key(
                    "tls.client.certPath",
                    "tls.server.certPath",
                    "PEM file with the certificate for servers that ask for one.");
    static final ConfigKey CLIENT_KEY = key("tls.client.keyPath", "", "PEM file with its key.");
    static final ConfigKey CLIENT_PASSWORD = password("tls.client.keyPassword");
    static final ConfigKey TEST_MODE =
            key(
                    "tls.test.mode.enable",
                    "true if no certificate is named",
                    "true: other servers are not verified; false: no certificate is generated.");
    static final ConfigKey PROTOCOLS =
            key("tls.protocols", "TLSv1.3,TLSv1.2", "Versions of TLS, separated by ','.");
    static final ConfigKey CIPHERS =
            key("tls.ciphers", "AES-GCM and ChaCha20", "Cipher suites, separated by ','.");

    static final List<ConfigKey> ALL =
            List.of(
                    FILE,
                    MODE,
                    SERVER_CERTIFICATE,
                    SERVER_KEY,
                    SERVER_PASSWORD,
                    NEED_CLIENT,
                    SERVER_TRUST,
                    AUTH_CLIENT,
                    ENABLE,
                    CLIENT_TRUST,
                    AUTH_SERVER,
                    VERIFY_NAME,
                    CLIENT_CERTIFICATE,
                    CLIENT_KEY,
                    CLIENT_PASSWORD,
                    TEST_MODE,
                    PROTOCOLS,
                    CIPHERS);

    private TlsKeys() {}

    /** Adds the keys to the schema of a server. */
    public static ConfigSchema.Builder addTo(ConfigSchema.Builder schema) {
        schema.section("TLS");
        for (ConfigKey key : ALL) {
            ConfigKey own = key.named(inCamelCase(key.name()));
            schema.add(own).alsoOnCommandLine(key.name(), own);
        }
        return schema;
    }

    /** Whether a key of a server's schema is one of these. Tools may not change them. */
    public static boolean isOne(String name) {
        return ALL.stream().anyMatch(key -> inCamelCase(key.name()).equals(name));
    }

    private static String inCamelCase(String dotted) {
        StringBuilder name = new StringBuilder(dotted);
        for (int dot; (dot = name.indexOf(".")) >= 0; ) {
            name.deleteCharAt(dot).setCharAt(dot, Character.toUpperCase(name.charAt(dot)));
        }
        return name.toString();
    }

    private static ConfigKey key(String name, String shownDefault, String meaning) {
        return ConfigKey.string(name).defaultShownAs(shownDefault).means(meaning).build();
    }

    private static ConfigKey password(String name) {
        return ConfigKey.string(name)
                .secret()
                .means("Password of that key, if it has one.")
                .build();
    }
}
