package io.apogeemq.broker.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.state.JournalFixture;
import io.apogeemq.common.Live;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.GroupStart;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.remoting.code.RequestRefused;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
class GroupConfigsTest {
    @TempDir Path directory;
    private JournalFixture journals;

    @BeforeEach
    void openStore() {
        journals = new JournalFixture(directory);
    }

    @AfterEach
    void closeStore() {
        journals.close();
    }

    private final ManualClock clock = new ManualClock();
    private boolean autoCreates = true;

    @Test
    void hasTheBuiltInGroups() {
        GroupConfigs groups = open();

        for (String name : GroupName.builtIn()) {
            assertNotNull(groups.findOrNull(name), name);
        }
    }

    @Test
    void savesAnAutoCreatedGroupOnceItHasOffsets() {
        GroupConfigs groups = open();
        assertEquals("G", groups.findOrCreate("G").groupName());
        groups.findOrCreate("other");

        groups.tick();
        assertNull(open().findOrNull("G"));

        groups.saveThoseWith("G"::equals);
        groups.tick();
        assertNotNull(open().findOrNull("G"));
        assertNull(open().findOrNull("other"));
    }

    @Test
    void removesUnusedAutoCreatedGroups() {
        GroupConfigs groups = open();
        groups.findOrCreate("connected");
        groups.findOrCreate("saved");
        groups.findOrCreate("wanted");
        groups.findOrCreate("unused");
        groups.saveThoseWith("saved"::equals);
        groups.tick();
        groups.putAll(List.of(SubscriptionGroupConfig.named("wanted")));

        assertEquals(List.of(), groups.removeUnused("connected"::equals, group -> false));
        clock.advance(GroupConfigs.UNUSED_TIME);

        assertEquals(List.of("unused"), groups.removeUnused("connected"::equals, group -> false));
        assertNull(groups.findOrNull("unused"));
        for (String kept : List.of("connected", "saved", "wanted")) {
            assertNotNull(groups.findOrNull(kept), kept);
        }
    }

    /**
     * Broadcasting groups never have offsets, and auto-creation may be disabled before the restart.
     */
    @Test
    void savesAGroupCreatedByFirstContactThatStaysConnected() {
        GroupConfigs groups = open();
        groups.findOrCreate("broadcasting");

        clock.advance(GroupConfigs.UNUSED_TIME);
        groups.removeUnused("broadcasting"::equals, group -> false);

        assertNotNull(open().findOrNull("broadcasting"));
    }

    @Test
    void limitsTheNumberOfAutoCreatedGroups() {
        GroupConfigs groups = open();
        for (int i = 0; i < GroupConfigs.MAX_GROUPS; i++) {
            groups.findOrCreate("G" + i);
        }

        assertNull(groups.findOrCreate("one-more"));
        assertNotNull(groups.findOrCreate("G0"));
        groups.putAll(List.of(SubscriptionGroupConfig.named("one-more")));
        assertNotNull(groups.findOrNull("one-more"));
    }

    @Test
    void createsNoGroupWithAnIllegalNameOrWhenDisabled() {
        GroupConfigs groups = open();

        assertNull(groups.findOrCreate("bad.group"));
        autoCreates = false;
        assertNull(groups.findOrCreate("G"));
    }

    @Test
    void keepsSettingsOfAnAdministratorAcrossARestart() {
        open().putAll(List.of(SubscriptionGroupConfig.builder("G").retryMaxTimes(3).build()));

        assertEquals(3, open().findOrNull("G").retryMaxTimes());
    }

    @Test
    void doesNotRewriteWhatDidNotChange() {
        GroupConfigs groups = open();
        groups.putAll(List.of(SubscriptionGroupConfig.named("G")));
        long counter = groups.table().dataVersion().counter();

        groups.putAll(List.of(SubscriptionGroupConfig.named("G")));

        assertEquals(counter, groups.table().dataVersion().counter());
    }

    @Test
    void forgetsADeletedGroup() {
        GroupConfigs groups = open();
        groups.putAll(List.of(SubscriptionGroupConfig.named("G")));

        assertTrue(groups.remove("G", List.of()));
        assertFalse(groups.remove("G", List.of()));

        assertNull(open().findOrNull("G"));
    }

    @Test
    void readsRocketMqsFileAndKeepsItsForbiddenTable() throws IOException {
        Files.writeString(
                file(),
                """
                {
                	"dataVersion":{"counter":2,"stateVersion":0,"timestamp":1795336168201},
                	"forbiddenTable":{"SampleGroup":{"T":4}},
                	"subscriptionGroupTable":{
                		"SampleGroup":{"groupName":"SampleGroup","retryMaxTimes":7}
                	}
                }""");

        GroupConfigs groups = open();
        groups.putAll(List.of(SubscriptionGroupConfig.named("other")));

        GroupConfigs again = open();
        assertEquals(7, again.findOrNull("SampleGroup").retryMaxTimes());
        assertTrue(again.isReadForbidden("SampleGroup", "T"));
        assertFalse(again.isReadForbidden("SampleGroup", "U"));
        assertEquals(3, again.table().dataVersion().counter());
    }

    @Test
    void doesNotChangeAGroupThatCouldNotBeWritten() {
        GroupConfigs groups = open();
        journals.close();

        assertThrows(
                RequestRefused.class,
                () -> groups.putAll(List.of(SubscriptionGroupConfig.named("G"))));

        assertNull(groups.findOrNull("G"));
    }

    @Test
    void aFirstStartOutlastsAnUpdateAndARestart() {
        GroupConfigs groups = open();
        groups.putAll(
                List.of(
                        SubscriptionGroupConfig.builder("G")
                                .start(GroupStart.createdAt(5))
                                .build()));
        groups.changeStart("G", it -> it.naming(List.of("orders"), 7).ended(9));
        groups.tick();
        assertEquals(new GroupStart(5, 7, 9, Set.of("orders")), open().startOf("G"));

        open().putAll(List.of(SubscriptionGroupConfig.builder("G").retryMaxTimes(3).build()));

        assertEquals(new GroupStart(5, 7, 9, Set.of("orders")), open().startOf("G"));
    }

    private GroupConfigs open() {
        return GroupConfigs.open(journals.restart(), () -> autoCreates, clock);
    }

    private Path file() {
        return directory.resolve("subscriptionGroup.json");
    }
}
