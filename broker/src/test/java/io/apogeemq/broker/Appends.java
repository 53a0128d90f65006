package io.apogeemq.broker;

import static org.awaitility.Awaitility.await;

import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.message.BatchEncoder;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageId;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.admin.ResumeCheckHalfMessageRequestHeader;
import io.apogeemq.remoting.protocol.heartbeat.HeartbeatData;
import io.apogeemq.remoting.protocol.heartbeat.ProducerData;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import io.apogeemq.remoting.protocol.redrive.RedriveList;
import io.apogeemq.remoting.protocol.redrive.RedriveOrder;
import io.apogeemq.remoting.protocol.redrive.RedriveRequestHeader;
import io.apogeemq.remoting.protocol.redrive.RedriveStatus;
import io.apogeemq.remoting.protocol.retry.ConsumerSendMsgBackRequestHeader;
import io.apogeemq.remoting.protocol.send.RecallMessageRequestHeader;
import io.apogeemq.remoting.protocol.transaction.EndTransactionRequestHeader;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RequestProcessor;
import java.time.Duration;
import java.util.List;

/** Requests that make a broker append to its log. All use queue 0 of their topic. */
final class Appends {
    private Appends() {}

    static RemotingCommand send(String topic, String properties) {
        return message(RequestCode.SEND_MESSAGE_V2, topic, properties, new byte[1]);
    }

    static RemotingCommand send(String topic, byte[] body) {
        return message(RequestCode.SEND_MESSAGE_V2, topic, "", body);
    }

    static RemotingCommand batch(String topic, MessageProperties properties) {
        Message only = Message.of(topic, new byte[1]).withProperties(properties);
        return batch(topic, BatchEncoder.encode(List.of(only)));
    }

    static RemotingCommand batch(String topic, byte[] encoded) {
        return message(RequestCode.SEND_BATCH_MESSAGE, topic, "", encoded);
    }

    static RemotingCommand half(String topic, String group, String properties) {
        return send(topic, "TRAN_MSG\1true\2PGROUP\1" + group + "\2" + properties);
    }

    static RemotingCommand reply(String topic, String requester) {
        return message(
                RequestCode.SEND_REPLY_MESSAGE_V2,
                topic,
                "REPLY_TO_CLIENT\1" + requester,
                new byte[1]);
    }

    private static RemotingCommand message(int code, String topic, String properties, byte[] body) {
        return RemotingCommand.request(
                code, BrokerFixture.sendHeader(topic, 0).asV2(properties), body);
    }

    static RemotingCommand end(Answer half, String group, int decision) {
        long physicalOffset = MessageId.parse(half.fields().get("msgId")).physicalOffset();
        return RemotingCommand.request(
                RequestCode.END_TRANSACTION,
                new EndTransactionRequestHeader(
                        "",
                        group,
                        half.number("queueOffset"),
                        physicalOffset,
                        decision,
                        false,
                        "",
                        ""));
    }

    static RemotingCommand resume(MessageExt givenUp) {
        return RemotingCommand.request(
                RequestCode.RESUME_CHECK_HALF_MESSAGE,
                new ResumeCheckHalfMessageRequestHeader("", givenUp.offsetMsgId()));
    }

    static RemotingCommand sendBack(MessageExt message, String group, int retries) {
        return RemotingCommand.request(
                RequestCode.CONSUMER_SEND_MSG_BACK,
                new ConsumerSendMsgBackRequestHeader(
                        message.physicalOffset(), group, 0, "", message.topic(), false, retries));
    }

    static RemotingCommand recall(String topic, Answer sent) {
        return RemotingCommand.request(
                RequestCode.RECALL_MESSAGE,
                new RecallMessageRequestHeader("PG", topic, sent.fields().get("recallHandle")));
    }

    static RemotingCommand redrive(String group, String target, int messagesPerSecond) {
        return RemotingCommand.request(
                RequestCode.REDRIVE_DEAD_LETTERS,
                new RedriveRequestHeader(RedriveRequestHeader.START, group),
                new RedriveOrder(group, DeadLetterFilter.ALL, target, messagesPerSecond, false)
                        .toJson());
    }

    static void awaitRedrives(BrokerFixture broker, String group) {
        var status = new RedriveRequestHeader(RedriveRequestHeader.STATUS, group);
        await().atMost(Duration.ofSeconds(60))
                .until(
                        () ->
                                WireJson.read(
                                        broker.call(RequestCode.REDRIVE_DEAD_LETTERS, status)
                                                .body(),
                                        RedriveList.class),
                        all -> all.redrives().stream().noneMatch(RedriveStatus::isRunning));
    }

    /** Connects a producer whose client id is its group, and that handles one kind of request. */
    static RemotingClient producer(
            BrokerFixture broker, String group, int requestCode, RequestProcessor processor) {
        RemotingClient client =
                new RemotingClient(
                        ClientConfig.DEFAULT,
                        broker.loops(),
                        ProcessorTable.builder().on(requestCode, processor).build(),
                        ConnectionListener.NONE);
        byte[] heartbeat =
                new HeartbeatData(group, List.of(new ProducerData(group)), List.of(), 0, false)
                        .toJson();
        BrokerFixture.get(
                broker.callAsync(
                        client,
                        RemotingCommand.request(
                                RequestCode.HEART_BEAT, CommandHeader.EMPTY, heartbeat)));
        return client;
    }
}
