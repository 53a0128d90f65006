package io.apogeemq.broker.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.User;
import io.apogeemq.common.access.UserType;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.remoting.access.Administrator;
import io.apogeemq.remoting.json.WireJson;
import java.time.Duration;
import java.util.List;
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
            List<String> sealed = outside.keys().seal("admin", List.of(Secret.of(password)));
            table.apply(
                    List.of(
                            UserTable.entry(
                                    new StoredUser(
                                            "admin", sealed, UserType.SUPER, true, List.of()))),
                    0);
            long next = administrators.in(content()).get(0).version();
            assertTrue(next > version, password);
            version = next;
        }
    }

    private UserTable.Content content() {
        return directory.view().table();
    }

    private static Administrator admin(String password, long version) {
        return Administrator.of(User.superUser("admin", Secret.of(password)), version);
    }
}
