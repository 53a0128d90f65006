package io.apogeemq.admin.operations.metadata;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.access.AccessRules;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.AddressSet;
import io.apogeemq.common.access.IpAddress;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.ResourceType;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.User;
import io.apogeemq.remoting.protocol.user.AclInfo;
import io.apogeemq.remoting.protocol.user.UserInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UsersFileTest {
    private static final String ACCOUNTS =
            """
        globalWhiteRemoteAddresses: [10.0.0.7]
        accounts:
          - {accessKey: old-admin, secretKey: a-password, admin: true}
          - {accessKey: billing, secretKey: b-password, topicPerms: [orders=SUB]}
          - {accessKey: trusted, secretKey: c-password, defaultTopicPerm: PUB|SUB, topicPerms: [wages=DENY]}
        """;

    private final List<String> warnings = new ArrayList<>();

    @Test
    void accountsKeepTheirRightsAndLoseTheirWhiteAddresses(@TempDir Path folder)
            throws IOException {
        Path file = Files.writeString(folder.resolve("plain_acl.yml"), ACCOUNTS);

        UsersFile users =
                UsersFile.ofAccounts(file, "Nodes", warnings::add).movedTo("Nodes", List.of("Old"));

        assertEquals(
                List.of("billing", "old-admin", "trusted"),
                users.names().stream().sorted().toList());
        assertTrue(warnings.get(0).contains("10.0.0.7"), warnings::toString);
        assertTrue(allows(users, "billing", Action.SUB, "orders"));
        assertTrue(allows(users, "billing", Action.PUB, "RMQ_SYS_TRACE_TOPIC"));
        assertTrue(allows(users, "billing", Action.PUB, "Nodes_REPLY_TOPIC"));
        assertFalse(allows(users, "billing", Action.PUB, "orders"));
        assertFalse(allows(users, "billing", Action.SUB, "wages"));
        assertTrue(allows(users, "trusted", Action.PUB, "orders"));
        assertFalse(allows(users, "trusted", Action.SUB, "wages"));
    }

    @Test
    void aRuleOnTheOldClustersRepliesStillCounts() {
        Rule rule = Rule.allow(Resource.parse("Topic:Old_REPLY_TOPIC"), Action.PUB);
        var users =
                new UsersFile(
                        List.of(UserInfo.of("quiet", "a-password", "Normal", "")),
                        List.of(AclInfo.of("quiet", List.of(rule))));

        assertTrue(
                allows(
                        users.movedTo("Nodes", List.of("Old")),
                        "quiet",
                        Action.PUB,
                        "Nodes_REPLY_TOPIC"));
        assertTrue(allows(users.allowedEverything(), "quiet", Action.SUB, "orders"));
    }

    private static boolean allows(UsersFile users, String name, Action action, String topic) {
        Rule[] rules =
                users.acls().stream()
                        .filter(it -> it.username().equals(name))
                        .flatMap(it -> it.rules().stream())
                        .toArray(Rule[]::new);
        User user = User.normal(name, Secret.of("any"), rules);
        return AccessRules.of(List.of(user), AddressSet.NONE)
                .allows(user, action, ResourceType.TOPIC, topic, IpAddress.parse("10.0.0.7"));
    }
}
