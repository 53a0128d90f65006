package io.apogeemq.broker.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.User;
import io.apogeemq.common.access.UserType;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.remoting.access.Administrator;
import io.apogeemq.remoting.access.AdministratorReport;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.json.WireJson;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AdministratorsTest {
    private final ManualClock clock = new ManualClock();
    private final UserSources outside =
            new UserSources(
                    BrokerConfigKeys.SCHEMA
                            .resolver()
                            .words(
                                    List.of(
                                            "initAuthenticationUser={\"username\":\"admin\",\"password\":\"first\"}"))
                            .resolve());
    private final UserDirectory directory = new UserDirectory(outside);
    private final UserTable table = new UserTable(outside.keys(), directory::tableChanged);
    private final Administrators administrators = new Administrators(outside, clock);
    private final long future = clock.millis() + Duration.ofDays(365).toMillis();

    @Test
    void aRunningMasterLeavesAToolTimeBeforeItTakesOverAChange() {
        Administrator changed = admin("second", future);
        administrators.hear(changed);
        assertEquals(List.of(), administrators.missedBy(content()));

        clock.advance(Duration.ofSeconds(10));
        table.apply(administrators.missedBy(content()), 0);

        assertEquals(List.of(changed), administrators.in(content()));
        assertEquals(List.of(), administrators.missedBy(content()));
    }

    @Test
    void aDeletionBeatsAChangeFromAWrongClockAndOutlivesARestart() {
        administrators.hear(admin("second", future));
        table.apply(administrators.versioned(content(), UserTable.tombstone("admin")), 0);
        table.restore(
                WireJson.object(
                        WireJson.bytes(
                                out -> {
                                    table.snapshot().accept(out.beginObject());
                                    out.endObject();
                                })));

        assertEquals(
                List.of(Administrator.deleted("admin", future + 1)), administrators.in(content()));
    }

    @Test
    void theChangesOfAMasterWithoutVersionsAreCounted() {
        long version = -1;
        for (String password : List.of("first", "second", "third")) {
            table.apply(List.of(entry(password)), 0);
            long next = administrators.in(content()).get(0).version();
            assertTrue(next > version, password);
            version = next;
        }
    }

    @Test
    void aVersionDoesNotFallWhenTheSettingsGetTheStoredPassword() {
        table.apply(List.of(entry("first")), 0);
        Administrator toldBefore = admin("first", Administrator.UNDATED);
        administrators.hear(toldBefore);

        table.apply(administrators.missedBy(content()), 0);

        assertEquals(List.of(toldBefore), administrators.in(content()));
        assertEquals(List.of(), administrators.missedBy(content()));
    }

    @Test
    void anOutdatedMasterGivesAnEndedPasswordNoNewVersion() {
        administrators.hear(admin("second", future));

        assertThrows(
                RequestRefused.class,
                () -> administrators.versioned(content(), entry("third", "first")));

        table.apply(administrators.versioned(content(), entry("third")), 0);
        assertEquals(List.of(admin("third", future + 1)), administrators.in(content()));
    }

    @Test
    void aNewPasswordBeatsAVersionThatOnlyANameServerRemembers() {
        administrators.hear(new AdministratorReport("shop", "broker-a", List.of(), future));

        table.apply(administrators.versioned(content(), entry("second")), 0);

        assertEquals(List.of(admin("second", future + 1)), administrators.in(content()));
    }

    private StateEntry entry(String... passwords) {
        List<String> sealed =
                outside.keys().seal("admin", Stream.of(passwords).map(Secret::of).toList());
        return UserTable.entry(new StoredUser("admin", sealed, UserType.SUPER, true, List.of()));
    }

    private UserTable.Content content() {
        return directory.view().table();
    }

    private static Administrator admin(String password, long version) {
        return Administrator.of(User.superUser("admin", Secret.of(password)), version);
    }
}
