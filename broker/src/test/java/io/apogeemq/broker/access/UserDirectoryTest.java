package io.apogeemq.broker.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.common.access.AccessRules;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.User;
import io.apogeemq.common.access.UserType;
import io.apogeemq.remoting.json.WireJson;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UserDirectoryTest {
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

    @Test
    void aChangeCostsTheSameWithAThousandUsers() {
        long few = bytesOfChangesAmong(10);
        long many = bytesOfChangesAmong(1000);

        assertTrue(many < few * 1.2, few + " and " + many);
    }

    @Test
    void aChangeCountsAtOnceAndLeavesEarlierSnapshotsAlone() {
        table.apply(List.of(entry("a"), entry("b")), 0);
        AccessRules before = directory.rules();

        table.apply(List.of(UserTable.removal("a"), entry("c")), 0);
        assertEquals(List.of("admin", "b", "c"), names(directory.rules()));
        table.apply(List.of(UserTable.tombstone("admin")), 0);

        assertEquals(List.of("b", "c"), names(directory.rules()));
        assertEquals(List.of("a", "admin", "b"), names(before));
    }

    @Test
    void aCopiedTableRevokesWhomItLacksAndKeepsTheOthers() {
        table.apply(List.of(entry("a")), 0);
        User kept = directory.rules().user("a").orElseThrow();
        byte[] copy =
                WireJson.bytes(
                        out -> {
                            table.snapshot().accept(out.beginObject());
                            out.endObject();
                        });
        table.apply(List.of(entry("b"), UserTable.tombstone("admin")), 0);

        table.restore(WireJson.object(copy));

        assertEquals(List.of("a", "admin"), names(directory.rules()));
        assertSame(kept, directory.rules().user("a").orElseThrow());
    }

    private long bytesOfChangesAmong(int users) {
        table.apply(IntStream.range(0, users).mapToObj(i -> entry("user-" + i)).toList(), 0);
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < 10; i++) {
            table.apply(List.of(UserTable.removal("user-" + i)), 0);
            table.apply(List.of(entry("user-" + i)), 0);
        }
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    private StateEntry entry(String name) {
        List<String> sealed = outside.keys().seal(name, List.of(Secret.of("hush")));
        return UserTable.entry(new StoredUser(name, sealed, UserType.NORMAL, true, List.of()));
    }

    private static List<String> names(AccessRules rules) {
        return rules.users().stream().map(User::name).toList();
    }
}
