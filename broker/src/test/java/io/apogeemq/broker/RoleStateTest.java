package io.apogeemq.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.RoleState.Phase;
import io.apogeemq.broker.RoleState.Role;
import io.apogeemq.broker.RoleState.Transition;
import io.apogeemq.broker.config.BrokerConfigKeys.BrokerRole;
import io.apogeemq.broker.failover.Leadership;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoleStateTest {
    @ParameterizedTest
    @CsvSource({
        "CHANGING, slave,   master,   false, IN_PLACE",
        "CHANGING, slave,   master,   true,  IN_PLACE",
        "CHANGING, slave,   slave,    true,  CHANGE_STORE",
        "CHANGING, master,  slave,    false, DEMOTE",
        "FAILED,   master,  slave,    false, REOPEN",
        "CHANGING, master,  master,   true,  REOPEN",
        "CHANGING, standby, standby,  true,  CHANGE_STORE",
        "CHANGING, standby, promoted, true,  IN_PLACE",
        "FAILED,   slave,   master,   false, REOPEN"
    })
    void onlyABrokerThatGoesOnFollowingChangesItsStore(
            Phase phase, String from, String to, boolean asksForChange, Transition expected) {
        var state = new RoleState(phase, role(from), from.equals("standby"));

        assertEquals(expected, state.to(role(to), to.equals("promoted"), asksForChange));
    }

    private static Role role(String name) {
        return name.equals("slave")
                ? new Role(BrokerRole.SLAVE, 1, Leadership.CONFIGURED)
                : new Role(BrokerRole.SYNC_MASTER, 0, Leadership.CONFIGURED);
    }
}
