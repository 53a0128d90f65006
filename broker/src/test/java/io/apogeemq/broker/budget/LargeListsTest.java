package io.apogeemq.broker.budget;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.CapturedLog;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
class LargeListsTest {
    @TempDir Path directory;

    @Test
    void aLongListOfGroupsIsLoggedInOneLine() {
        String json =
                IntStream.range(0, 50)
                        .mapToObj(i -> "{\"groupName\":\"Listed" + i + "\"}")
                        .collect(Collectors.joining(",", "{\"groupConfigList\":[", "]}"));
        try (var broker = new BrokerFixture(directory);
                var log = new CapturedLog()) {
            broker.call(
                    RemotingCommand.request(
                            RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST,
                            CommandHeader.EMPTY,
                            json.getBytes(StandardCharsets.UTF_8)));

            assertEquals(
                    1,
                    log.lines().stream()
                            .filter(it -> it.contains("Listed") || it.contains("count=50"))
                            .count());
        }
    }

    @Test
    void anAdministratorImportsAListThatFillsAFrame() {
        String json = "{" + " ".repeat(15 << 20) + "\"groupConfigList\":[{\"groupName\":\"G\"}]}";
        try (var broker = new BrokerFixture(directory)) {
            Answer answer =
                    broker.call(
                            RemotingCommand.request(
                                    RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST,
                                    CommandHeader.EMPTY,
                                    json.getBytes(StandardCharsets.UTF_8)));

            assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        }
    }
}
