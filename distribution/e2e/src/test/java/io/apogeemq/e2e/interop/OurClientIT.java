package io.apogeemq.e2e.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.e2e.OurServers;
import io.apogeemq.e2e.Received;
import io.apogeemq.e2e.Servers;
import io.apogeemq.remoting.protocol.admin.ResetOffsetRequestHeader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Applications with our client library work with our NameServer and broker. */
@GateOnly
class OurClientIT extends OurClientScenarios {
    private static OurServers servers;

    @BeforeAll
    static void startServers() {
        Path folder = Install.folderFor(OurClientIT.class);
        servers = OurServers.start(Install.shared(), folder, Map.of());
    }

    @AfterAll
    static void stopServers() {
        servers.close();
        assertEquals(List.of(), servers.broker().logged("ERROR"));
        assertEquals(List.of(), servers.namesrv().logged("ERROR"));
    }

    @Test
    void everyBroadcastingMemberFollowsAReset(@TempDir Path folder) {
        String topic = clients.newTopic(1);
        String group = clients.name("group");
        Set<String> keys = OurClients.send(clients.producer(), topic, 0, 2).keySet();
        List<Received> members = List.of(new Received(), new Received());
        for (Received member : members) {
            Path own = folder.resolve("member-" + members.indexOf(member));
            clients.pushConsumer(
                    group,
                    it ->
                            it.subscribe(topic)
                                    .messageModel(MessageModel.BROADCASTING)
                                    .offsetDirectory(own)
                                    .listener(member::take));
            member.awaitExactly(keys);
        }

        try (AdminClient admin = AdminClient.connect(servers.nameServers())) {
            admin.groups()
                    .resetOffsets(
                            servers.broker().address(),
                            new ResetOffsetRequestHeader(topic, group, 0, 1, -1, true));
        }

        for (Received member : members) {
            Deadline.await(
                    () -> member.timesByKey().equals(Map.of("k0", 1, "k1", 2)),
                    () -> "received " + member.timesByKey());
        }
    }

    @Override
    Servers servers() {
        return servers;
    }
}
