package io.apogeemq.remoting.access;

import static io.apogeemq.remoting.access.GuardedServer.values;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.config.ConfigException;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Live
class AccessConfigTest {
    @Test
    void readsTheSettingsOfRocketMq() {
        AccessConfig config =
                AccessConfig.of(
                        values(
                                "authenticationEnabled = true",
                                "initAuthenticationUser = {\"username\":\"rocketmq\",\"password\":\"12345678\"}",
                                "innerClientAuthenticationCredentials = { \"accessKey\": \"in\", \"secretKey\": \"a=b;c\" }",
                                "authenticationWhitelist=34, 35,apache.rocketmq.v2.HeartbeatRequest"));

        assertEquals(Optional.of(new Credentials("rocketmq", "12345678")), config.initialUser());
        assertEquals(Optional.of(new Credentials("in", "a=b;c")), config.innerCredentials());
        assertEquals(Set.of(34, 35), config.unsignedCodes());
        assertTrue(config.audits());
        assertFalse(config.toString().contains("12345678"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "initAuthenticationUser=root:hunter2",
                "initAuthenticationUser={\"username\":\"root\",\"password\":\"hunter2",
                "initAuthenticationUser={\"accessKey\":\"root\",\"secretKey\":\"hunter2\"}",
                "initAuthenticationUser={\"username\":\"\",\"password\":\"hunter2\"}",
                "innerClientAuthenticationCredentials=[\"hunter2\"]",
                "innerClientAuthenticationCredentials={\"accessKey\":\"hunter2\",\"secretKey\":\"\"}",
                "authorizationWhitelist=send"
            })
    void aMistakeStopsOnlyAServerWithAccessControlAndShowsNoSecret(String setting) {
        assertFalse(AccessConfig.of(values(setting)).isEnabled());

        String message =
                assertThrows(
                                ConfigException.class,
                                () -> AccessConfig.of(values(setting, "aclEnable=true")))
                        .getMessage();

        assertTrue(message.contains(setting.substring(0, setting.indexOf('='))), message);
        assertFalse(message.contains("hunter2"), message);
    }

    @Test
    void refusesAHostNameAmongAddresses() {
        String message =
                assertThrows(ConfigException.class, () -> values("adminAddresses=::1,ops-host"))
                        .getMessage();

        assertTrue(message.contains("'ops-host' is no address pattern"), message);
    }

    @Test
    void saysInOneLineWhatIsOpen() {
        assertEquals(
                "access control is off: clients are served from this machine and private networks (clientAddresses names others), which protects nothing behind NAT or a proxy",
                AccessConfig.OFF.summary());
        assertEquals(
                "access control only logs: anybody may send and read, changes only from 10.0.0.0/8",
                AccessConfig.of(
                                values(
                                        "aclEnable=true",
                                        "accessLogOnly=true",
                                        "adminAddresses=10.0.0.0/8"))
                        .summary());
        assertEquals(
                "access control is on: users may do what their rules allow; servers at 10.0.0.7 need no signature",
                AccessConfig.of(
                                values(
                                        "authorizationEnabled=true",
                                        "trustedServerAddresses=10.0.0.7"))
                        .summary());
    }
}
