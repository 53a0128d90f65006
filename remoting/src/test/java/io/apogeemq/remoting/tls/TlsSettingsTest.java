package io.apogeemq.remoting.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.config.ConfigSchema;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.remoting.tls.ClientTls.Check;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsSettingsTest {
    private static final ConfigSchema SCHEMA =
            TlsKeys.addTo(ConfigSchema.builder().add(ConfigSchema.STRICT)).build();

    private final Properties system = new Properties();
    @TempDir private Path folder;

    @Test
    void dottedLinesOfAServersFileStayIgnored() {
        ConfigValues values = values("tls.server.mode=enforcing\ntls.enable=perhaps");

        TlsSettings settings = TlsSettings.of(values);

        assertEquals(TlsMode.PERMISSIVE, settings.mode());
        assertFalse(settings.client().isEnabled());
        assertTrue(values.warning().orElseThrow().contains("did you mean 'tlsServerMode'"));
    }

    @Test
    void ownSettingsBeatTheNamedFileWhichBeatsSystemProperties() throws IOException {
        Path file = write("tls.server.certPath=file.pem\ntls.server.keyPath=file.key");
        system.setProperty("tls.config.file", file.toString());
        system.setProperty("tls.server.certPath", "property.pem");
        system.setProperty("tls.server.keyPassword", "of the property");

        TlsSettings settings = server(values("tlsServerKeyPath=own.key"));

        assertEquals(
                Optional.of(
                        new KeyFiles(Path.of("file.pem"), Path.of("own.key"), "of the property")),
                settings.server().keys());
    }

    @Test
    void theModeOfASystemPropertyBeatsTheFileAndYieldsToAnArgument() throws IOException {
        system.setProperty("tls.config.file", write("tls.server.mode=disabled").toString());
        assertEquals(TlsMode.DISABLED, server(values("")).mode());

        system.setProperty("tls.server.mode", "enforcing");

        assertEquals(TlsMode.ENFORCING, server(values("")).mode());
        assertEquals(TlsMode.PERMISSIVE, server(values("", "tls.server.mode=permissive")).mode());
    }

    @Test
    void theFileInTheUsualPlaceNamesCertificatesButSwitchesNothing() throws IOException {
        Path usual =
                write(
                        """
                        tls.server.mode=enforcing
                        tls.server.certPath = "both.pem"
                        tls.server.keyPassword="a #b"
                        """);

        TlsSettings settings = TlsSettings.ofServer(values(""), system, Optional.of(usual));

        assertEquals(TlsMode.PERMISSIVE, settings.mode());
        assertEquals(
                Optional.of(new KeyFiles(Path.of("both.pem"), Path.of("both.pem"), "\"a #b\"")),
                settings.server().keys());
        assertTrue(settings.warnings().toString().contains("ignored unless tls.config.file"));
        assertFalse((settings.warnings() + " " + settings.server()).contains("a #b"));
    }

    @Test
    void anEnforcingServerVerifiesOthersUnlessItNamesNoCertificate() {
        TlsSettings generated = TlsSettings.of(Map.of("tls.server.mode", "enforcing"));
        TlsSettings named =
                TlsSettings.of(Map.of("tls.server.mode", "enforcing", "tls.server.certPath", "a"));

        assertEquals(Check.NOTHING, generated.client().check());
        assertTrue(generated.warnings().toString().contains("are not verified"));
        assertEquals(Check.CERTIFICATE_AND_NAME, named.client().check());
        assertEquals(named.server().keys(), named.client().keys());
        assertEquals(List.of(), named.warnings());
    }

    @Test
    void aClientVerifiesUnlessItIsToldNotTo() {
        assertFalse(TlsSettings.ofClient(system, Map.of()).isEnabled());

        system.setProperty("tls.enable", "true");
        system.setProperty("tls.config.file", folder.resolve("tls.properties").toString());
        assertThrows(ConfigException.class, () -> TlsSettings.ofClient(system, Map.of()));
        system.remove("tls.config.file");

        assertEquals(Check.CERTIFICATE_AND_NAME, check("APOGEE_TLS_CLIENT_AUTH_SERVER", "true"));
        assertEquals(Check.NOTHING, check("APOGEE_TLS_CLIENT_AUTH_SERVER", "false"));
    }

    @Test
    void aWrongValueIsNamedWithItsPlace() {
        var wrong =
                assertThrows(
                        ConfigException.class, () -> server(values("\ntlsServerMode=enforce")));

        assertEquals(
                "config key 'tlsServerMode' (broker.conf:2) is 'enforce'; expected one of"
                        + " [disabled, permissive, enforcing]",
                wrong.getMessage());
        assertThrows(ConfigException.class, () -> server(values("tlsProtocols=TLS1.3")));
    }

    @Test
    void requiredClientCertificatesNeedTheirIssuers() {
        try (var server =
                new TlsServer(TlsSettings.of(Map.of("tls.server.need.client.auth", "require")))) {
            String message = assertThrows(TlsException.class, server::prepare).getMessage();

            assertTrue(message.contains("needs tls.server.trustCertPath"), message);
        }
    }

    private Check check(String variable, String value) {
        return TlsSettings.ofClient(system, Map.of(variable, value)).check();
    }

    private TlsSettings server(ConfigValues values) {
        return TlsSettings.ofServer(values, system, Optional.empty());
    }

    private static ConfigValues values(String file, String... words) {
        return SCHEMA.resolver()
                .file(ConfigFile.parse("broker.conf", file))
                .words(List.of(words))
                .resolve();
    }

    private Path write(String text) throws IOException {
        return Files.writeString(folder.resolve("tls.properties"), text);
    }
}
