package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.TopicConfig;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** No table crosses the network because a tool changes one topic or group. */
class ChangeTrafficTest {
    private static final int ROWS = 150;
    private static final int LESS_THAN_A_TABLE = 6000; // but more than the settings of a broker
    private static final List<String> COMMANDS =
            List.of(
                    "updateTopic -t New",
                    "updateTopic -t T1 -r 2 -w 2",
                    "updateTopicPerm -t T2 -p 4",
                    "updateQuota -t T3 --messages 5",
                    "deleteTopic -t T4",
                    "updateSubGroup -g new",
                    "updateQuota -g new --messages 5",
                    "deleteSubGroup -g new -r true");

    @Test
    void allFramesAreSmall() {
        var time = new Timeline(1);
        var output = new SimulationLog(time, false);
        try (Fleet fleet = new Fleet(time)) {
            time.run(() -> play(time, fleet));
        } finally {
            output.close();
        }
    }

    private static void play(Timeline time, Fleet fleet) {
        fleet.start();
        fleet.awaitWhole();
        fill(fleet.admin(), fleet.master("a"));
        time.sleep(3 * Timeline.SECOND);

        Map<String, Integer> large = new TreeMap<>();
        fleet.network().takeLargestPiece();
        for (String command : COMMANDS) {
            fleet.insist(command + " -c " + BrokerHost.CLUSTER);
            time.sleep(3 * Timeline.SECOND);
            large.put(command, fleet.network().takeLargestPiece());
        }

        large.values().removeIf(it -> it < LESS_THAN_A_TABLE);
        assertEquals(Map.of(), large);
        assertEquals(Set.of(group(1)), fleet.admin().topics().groupsOn(fleet.master("b"), "T1"));
    }

    private static void fill(AdminClient admin, String master) {
        for (int i = 0; i < ROWS; i++) {
            admin.topics().update(master, TopicConfig.of("T" + i, 1, 1, 6));
            admin.groups().update(master, SubscriptionGroupConfig.named(group(i)));
            admin.cluster().contents(master).commit(group(i), "T" + i, 0, 0);
        }
    }

    private static String group(int number) {
        return "a-group-with-a-rather-long-name-" + number;
    }
}
