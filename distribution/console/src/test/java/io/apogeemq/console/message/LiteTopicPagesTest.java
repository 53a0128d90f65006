package io.apogeemq.console.message;

import static io.apogeemq.console.Traffic.column;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.console.ConsoleCluster;
import io.apogeemq.console.Http;
import io.apogeemq.console.Traffic;
import io.apogeemq.e2e.Deadline;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
class LiteTopicPagesTest {
    private static final String API = "/api/v1/topics/chats/lite";

    @Test
    void listsSearchesAndShowsTheLiteTopicsOfAllBrokers(@TempDir Path home) {
        try (var cluster = new ConsoleCluster(home)) {
            cluster.startBroker("broker-b");
            cluster.createTopic("chats", 2);
            Http http = cluster.http();
            assertTrue(http.text("/topics/chats/lite").contains("has no lite topics"));
            try (var traffic = new Traffic(cluster)) {
                for (String name : List.of("user-3", "user-1", "bot", "user-2", "user-10")) {
                    traffic.producer()
                            .send(
                                    Message.builder("chats")
                                            .liteTopic(name)
                                            .body("hello " + name)
                                            .build());
                }
            }
            Deadline.await(
                    () -> http.json(API).requireLong("total") == 5, () -> http.get(API).body());

            assertEquals(
                    List.of("user-1", "user-10"),
                    column(http.json(API + "?q=user&limit=2"), "items", "name"));
            assertEquals(
                    List.of("user-2", "user-3"),
                    column(http.json(API + "?q=user&limit=2&after=user-10"), "items", "name"));
            assertTrue(http.text("/topics/chats/lite?q=user&limit=2").contains("after=user-10"));
            assertEquals(
                    List.of("hello user-1"),
                    column(http.json(API + "/user-1"), "messages", "preview"));
            assertTrue(http.text("/topics/chats/lite/bot").contains("hello bot"));
            assertEquals(404, http.get(API + "/user").statusCode());
        }
    }
}
