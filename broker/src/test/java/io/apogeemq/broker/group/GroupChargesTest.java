package io.apogeemq.broker.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.budget.Account;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.transport.Connection;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Groups whose names begin with "old" have offsets. */
class GroupChargesTest {
    private final MemoryBudget budget = new MemoryBudget(4 << 20, 4 << 20);
    private final Account user = budget.ofUser("a");
    private final Reply reply = new Paying(user.newConnection());
    private final GroupCharges charges = new GroupCharges();

    private record Paying(Account account) implements Reply {
        @Override
        public void send(RemotingCommand response) {
            throw new AssertionError();
        }

        @Override
        public boolean handOver(RemotingCommand request, Executor executor, RequestProcessor next) {
            throw new AssertionError();
        }

        @Override
        public boolean isWanted() {
            return true;
        }

        @Override
        public Connection connection() {
            throw new AssertionError();
        }
    }

    @BeforeEach
    void knowOffsets() {
        charges.neverRefuse((group, topic) -> group.startsWith("old"));
    }

    private static TopicConfig topic(int queues) {
        return TopicConfig.of("T", queues, queues, 6);
    }

    @Test
    void aGroupWithOffsetsGoesOnWhenItsTopicGrowsAtTheLimit() {
        charges.pulling("old-pulling", topic(8), reply);
        charges.popping("old-popping", topic(8), reply);
        long paid = user.bytes(Holding.GROUPS);
        budget.setLimit(Holding.GROUPS, paid);

        charges.pulling("old-pulling", topic(16), reply);
        charges.popping("old-popping", topic(16), reply);

        assertEquals(paid, user.bytes(Holding.GROUPS));
        assertThrows(MqException.class, () -> charges.pulling("new", topic(16), reply));
        assertThrows(MqException.class, () -> charges.popping("old-pulling", topic(16), reply));
        charges.close();
        assertEquals(0, budget.all().bytes(Holding.GROUPS));
    }

    @Test
    void moreStoredGroupsThanFitLeaveRoomForConnections() {
        for (int i = 0; i < 1000; i++) {
            charges.popping("old" + i, topic(8), reply);
        }
        charges.settle(budget, any -> true, any -> true, 4 << 20);

        assertEquals(budget.limit(Holding.GROUPS), budget.all().bytes(Holding.GROUPS));
        assertTrue(budget.ofUser("b").hasRoom(Holding.CONNECTIONS, 2048));
        assertTrue(reply.account().hasRoom(Holding.WAITING_PULLS, 512));
    }
}
