package io.apogeemq.remoting.tls;

import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigSetting;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.remoting.tls.ClientTls.Check;
import io.apogeemq.remoting.tls.ServerTls.ClientCertificate;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;

/**
 * How a server process accepts TLS, and how it connects to other servers. Reading the settings
 * opens no certificate.
 *
 * <p>Threads: immutable. Errors: {@link ConfigException} for a wrong value.
 */
public final class TlsSettings {
    /** Permissive with a generated certificate; connects in plaintext. */
    public static final TlsSettings DEFAULT =
            new TlsSettings(ServerTls.DEFAULT, ClientTls.OFF, List.of());

    private static final Optional<Path> USUAL_FILE =
            Optional.of(Path.of("/etc/rocketmq/tls.properties"));

    /** The name of {@code tls.enable} in a broker's file. */
    private static final String USE_TLS = "useTLS";

    private final ServerTls server;
    private final ClientTls client;
    private final List<String> warnings;

    private TlsSettings(ServerTls server, ClientTls client, List<String> warnings) {
        this.server = server;
        this.client = client;
        this.warnings = List.copyOf(warnings);
    }

    /** From {@code tls.*} keys alone; other keys are ignored. */
    public static TlsSettings of(Map<String, String> values) {
        List<ConfigSetting> own = new ArrayList<>();
        for (ConfigKey key : TlsKeys.ALL) {
            own.add(new ConfigSetting(key, values.getOrDefault(key.name(), ""), "settings"));
        }
        return of(new GivenValues(own, new Properties(), Optional.empty()));
    }

    /** Of an embedded server whose schema has {@link TlsKeys}, from its settings alone. */
    public static TlsSettings of(ConfigValues values) {
        return ofServer(values, new Properties(), Optional.empty());
    }

    /** Of a server whose schema has {@link TlsKeys}, together with the system properties. */
    public static TlsSettings ofServer(ConfigValues values, Properties system) {
        return ofServer(values, system, USUAL_FILE);
    }

    static TlsSettings ofServer(ConfigValues values, Properties system, Optional<Path> usualFile) {
        List<ConfigSetting> own = new ArrayList<>();
        for (ConfigSetting setting : values.settings()) {
            if (setting.key().name().equals(USE_TLS) && values.bool(setting.key())) {
                own.add(0, new ConfigSetting(TlsKeys.ENABLE, "true", setting.source()));
            } else if (setting.key().name().startsWith("tls")) {
                own.add(setting);
            }
        }
        return of(new GivenValues(own, system, usualFile));
    }

    /** Of a server without a file of settings: from system properties and {@code APOGEE_TLS_*}. */
    public static TlsSettings ofServer(Map<String, String> environment, Properties system) {
        return of(new GivenValues(variables(environment), system, USUAL_FILE));
    }

    /** Of a program that is no server. */
    static ClientTls ofClient(Properties system, Map<String, String> environment) {
        List<ConfigSetting> variables = variables(environment);
        // The file in the default place can't switch TLS on, so a plaintext client never opens it.
        if (!new GivenValues(variables, system, Optional.empty()).bool(TlsKeys.ENABLE, false)) {
            return ClientTls.OFF;
        }
        var given = new GivenValues(variables, system, USUAL_FILE);
        return new ClientTls(
                check(given, given.bool(TlsKeys.TEST_MODE, false)),
                given.path(TlsKeys.CLIENT_TRUST),
                clientKeys(given),
                Optional.empty(),
                algorithms(given));
    }

    private static List<ConfigSetting> variables(Map<String, String> environment) {
        List<ConfigSetting> settings = new ArrayList<>();
        for (ConfigKey key : TlsKeys.ALL) {
            String name = key.environmentName();
            if (environment.containsKey(name)) {
                settings.add(new ConfigSetting(key, environment.get(name), "environment " + name));
            }
        }
        return settings;
    }

    private static TlsSettings of(GivenValues given) {
        List<String> warnings = new ArrayList<>(given.warnings());
        ServerTls server = server(given, warnings);
        ClientTls client = client(given, server);
        if (client.check() == Check.NOTHING) {
            warnings.add(
                    "the certificates of other servers are not verified; set"
                            + " tls.client.trustCertPath and tls.client.authServer=true");
        }
        if (server.mode() != TlsMode.DISABLED
                && server.clientCertificate() != ClientCertificate.NONE) {
            if (!server.verifiesClients()) {
                warnings.add("tls.server.authClient=false accepts any client certificate");
            } else if (server.mode() == TlsMode.PERMISSIVE
                    && server.clientCertificate() == ClientCertificate.REQUIRE) {
                warnings.add(
                        "plaintext clients need no certificate until tls.server.mode=enforcing");
            }
        }
        return new TlsSettings(server, client, warnings);
    }

    private static ServerTls server(GivenValues given, List<String> warnings) {
        TlsMode mode = given.choice(TlsKeys.MODE, TlsMode.PERMISSIVE);
        Optional<KeyFiles> keys =
                keys(
                        given,
                        TlsKeys.SERVER_CERTIFICATE,
                        TlsKeys.SERVER_KEY,
                        TlsKeys.SERVER_PASSWORD);
        if (keys.isEmpty() && !given.bool(TlsKeys.TEST_MODE, true) && mode != TlsMode.DISABLED) {
            String advice = "set tls.server.certPath and tls.server.keyPath";
            if (mode == TlsMode.ENFORCING) {
                throw given.wrong(TlsKeys.TEST_MODE, advice);
            }
            warnings.add("TLS is refused, since tls.test.mode.enable is false; " + advice);
            mode = TlsMode.DISABLED;
        }
        return new ServerTls(
                mode,
                keys,
                given.choice(TlsKeys.NEED_CLIENT, ClientCertificate.NONE),
                given.bool(TlsKeys.AUTH_CLIENT, true),
                given.path(TlsKeys.SERVER_TRUST),
                algorithms(given));
    }

    private static ClientTls client(GivenValues given, ServerTls server) {
        if (!given.bool(TlsKeys.ENABLE, server.mode() == TlsMode.ENFORCING)) {
            return ClientTls.OFF;
        }
        Optional<Path> trusted = given.path(TlsKeys.CLIENT_TRUST).or(server::trusted);
        // Then its peers have generated certificates too, which nobody can verify.
        boolean namesNoCertificate = server.keys().isEmpty() && trusted.isEmpty();
        return new ClientTls(
                check(given, given.bool(TlsKeys.TEST_MODE, namesNoCertificate)),
                trusted,
                clientKeys(given).or(server::keys),
                server.keys().map(KeyFiles::certificate),
                server.algorithms());
    }

    private static Check check(GivenValues given, boolean isTestMode) {
        if (!given.bool(TlsKeys.AUTH_SERVER, !isTestMode)) {
            return Check.NOTHING;
        }
        return given.bool(TlsKeys.VERIFY_NAME, true)
                ? Check.CERTIFICATE_AND_NAME
                : Check.CERTIFICATE;
    }

    private static Optional<KeyFiles> clientKeys(GivenValues given) {
        return keys(given, TlsKeys.CLIENT_CERTIFICATE, TlsKeys.CLIENT_KEY, TlsKeys.CLIENT_PASSWORD);
    }

    /** If only one of the two files is named, it has both certificate and key. */
    private static Optional<KeyFiles> keys(
            GivenValues given, ConfigKey certificate, ConfigKey key, ConfigKey password) {
        return given.path(certificate)
                .or(() -> given.path(key))
                .map(
                        file ->
                                new KeyFiles(
                                        file, given.path(key).orElse(file), given.text(password)));
    }

    private static Algorithms algorithms(GivenValues given) {
        List<String> protocols = given.list(TlsKeys.PROTOCOLS, Algorithms.DEFAULT.protocols());
        if (protocols.isEmpty() || !Algorithms.KNOWN_PROTOCOLS.containsAll(protocols)) {
            throw given.wrong(TlsKeys.PROTOCOLS, "expected TLSv1.3, TLSv1.2 or both");
        }
        return new Algorithms(protocols, given.list(TlsKeys.CIPHERS, Algorithms.DEFAULT.ciphers()));
    }

    public TlsMode mode() {
        return server.mode();
    }

    /** How this process connects to servers. */
    public ClientTls client() {
        return client;
    }

    /** What the operator should read at the start: ignored lines, and checks that are off. */
    public List<String> warnings() {
        return warnings;
    }

    ServerTls server() {
        return server;
    }
}
