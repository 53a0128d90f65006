package io.apogeemq.namesrv.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.User;
import io.apogeemq.common.access.UserType;
import io.apogeemq.namesrv.NamesrvConfig;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.access.Administrator;
import io.apogeemq.remoting.access.AdministratorReport;
import io.apogeemq.remoting.access.KeyRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdministratorCacheTest {
    private static final AccessConfig CONFIG =
            NamesrvConfig.of(
                            Path.of("unused"),
                            Map.of(
                                    "authorizationEnabled",
                                    "true",
                                    "initAuthenticationUser",
                                    "{\"username\":\"admin\",\"password\":\"first\"}",
                                    "innerClientAuthenticationCredentials",
                                    "{\"accessKey\":\"servers\",\"secretKey\":\"inner\"}"))
                    .access();

    private Path file;
    private AdministratorCache cache;

    @BeforeEach
    void start(@TempDir Path directory) {
        file = directory.resolve("administrators.json");
        cache = new AdministratorCache(CONFIG, file);
    }

    @Test
    void anOutdatedMasterBringsNoPasswordBackEvenAfterARestart() {
        assertTakes("first");
        cache.merge(report("shop", admin(7, "second")));
        cache.merge(report("shop", admin(0, "first")));
        assertTakes("second");

        cache = new AdministratorCache(CONFIG, file);
        assertEquals(7, cache.merge(report("shop", admin(0, "first"))).highestVersion());
        assertTakes();
        cache.merge(report("shop", admin(7, "second")));
        assertTakes("second");
    }

    @Test
    void disabledDemotedAndDeletedUsersAreRefused() {
        List<Secret> secrets = List.of(Secret.of("first"));
        for (Administrator revoked :
                List.of(
                        new Administrator("admin", 2, secrets, UserType.SUPER, false),
                        new Administrator("admin", 4, secrets, UserType.NORMAL, true),
                        Administrator.deleted("admin", 6))) {
            cache.merge(report("shop", admin(revoked.version() - 1, "first")));
            assertTakes("first");
            cache.merge(report("shop", revoked));
            assertTakes();
        }
    }

    @Test
    void clustersNeitherReplaceNorLearnEachOthersPasswords() {
        cache.merge(report("shop", admin(7, "of-the-shop")));
        AdministratorReport bank = report("bank", admin(3, "of-the-bank"));
        assertEquals(bank, cache.merge(bank));
        assertTakes("of-the-shop", "of-the-bank");
    }

    @Test
    void aDamagedFileDoesNotBringTheFirstPasswordBack() throws IOException {
        Files.writeString(file, "{");
        cache = new AdministratorCache(CONFIG, file);
        assertTakes();
    }

    @Test
    void onlyServersCanReadAPassword() throws IOException {
        AdministratorReport report = report("shop", admin(7, "hush-hush"));
        byte[] wire = cache.merge(report).seal(AdministratorReport.keysOf(CONFIG));
        assertFalse(
                (new String(wire, UTF_8) + Files.readString(file) + report).contains("hush-hush"));
        assertEquals(
                Optional.empty(),
                AdministratorReport.open(
                        wire, new KeyRing(List.of(Secret.of("first")), List.of())));
    }

    private static Administrator admin(long version, String password) {
        return Administrator.of(User.superUser("admin", Secret.of(password)), version);
    }

    private static AdministratorReport report(String cluster, Administrator user) {
        return new AdministratorReport(cluster, "broker-a", List.of(user), user.version());
    }

    private void assertTakes(String... passwords) {
        assertEquals(
                List.of(passwords),
                cache.rules().user("admin").stream()
                        .flatMap(it -> it.secrets().stream())
                        .map(Secret::reveal)
                        .toList());
    }
}
