package io.apogeemq.broker.pop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.admin.ResetOffsetRequestHeader;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
class DroppedPopRetriesTest {
    @Test
    void aDropEndsTheRetriesOfOneTopicWhetherTheyAreLeasedOrNot(@TempDir Path directory) {
        try (var broker = new BrokerFixture(directory)) {
            Popper orders = Popper.of(broker, "Orders", 1);
            var refunds =
                    new Popper(broker, orders.group(), Popper.of(broker, "Refunds", 1).topic());
            for (Popper popper : List.of(orders, refunds)) {
                popper.send(0, "a", "b");
                popper.pop().forEach(popper::fail);
                String retries = GroupName.popRetryTopic(popper.group(), popper.topic());
                Popper.awaitThat(() -> broker.maxOffset(retries, 0) == 2);
            }
            PoppedMessage leased = orders.next("maxMsgNums", 1).get(0);

            var drop = new ResetOffsetRequestHeader("Orders", orders.group(), -1, -1, -1, true);
            assertEquals(ResponseCode.SUCCESS, broker.call(RequestCode.DROP_RETRIES, drop).code());

            assertNotEquals(ResponseCode.SUCCESS, orders.change(leased.receipt(), 1).code());
            assertEquals(List.of(), orders.pop());
            assertEquals(List.of("a", "b"), Popper.bodies(refunds.pop()));
        }
    }
}
