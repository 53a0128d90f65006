package io.apogeemq.e2e.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.consumer.SimpleConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Lite topics in a planned switch of sites. */
@Live
@GateOnly
class LiteSiteSwitchTest extends TwoSites {
    @Test
    void keepsAnAcknowledgementFromJustBeforeTheHandOver() throws InterruptedException {
        BrokerServer primary = east.start("a");
        east.awaitMaster(primary, 0);
        BrokerServer standby = west.start("b", standby());
        admin.topics()
                .update(primary.address(), TopicConfig.of("Chats", 1, 1, 6), "+message.type=LITE");
        east.admin(
                "updateSubGroup",
                "-c",
                "Cluster",
                "-g",
                "G",
                "--attributes",
                "+lite.bind.topic=Chats");
        try (Producer producer = new Traffic(east.nameServers()).producer()) {
            for (String key : List.of("first", "second")) {
                producer.send(Message.builder("Chats").liteTopic("x").keys(key).body(key).build());
            }
        }
        awaitCopied(primary, standby);

        assertEquals(List.of("first"), consumeOne(east));
        west.admin("standbyPromote", "-b", standby.address());
        west.awaitMaster(standby, 0);

        assertEquals(List.of("second"), consumeOne(west));
    }

    private static List<String> consumeOne(BrokerGroup site) throws InterruptedException {
        try (SimpleConsumer consumer =
                SimpleConsumer.builder()
                        .nameServers(site.nameServers())
                        .group("G")
                        .subscribe("Chats")
                        .lite()
                        .build()) {
            consumer.liteTopics().subscribe("x");
            var leased = consumer.receive(1, Deadline.LONG).get(0);
            consumer.ack(leased);
            return leased.message().keys();
        }
    }
}
