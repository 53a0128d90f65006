package io.apogeemq.broker.transaction;

import static io.apogeemq.common.Deadlines.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageId;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.heartbeat.HeartbeatData;
import io.apogeemq.remoting.protocol.heartbeat.ProducerData;
import io.apogeemq.remoting.protocol.transaction.CheckTransactionStateRequestHeader;
import io.apogeemq.remoting.protocol.transaction.EndTransactionRequestHeader;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.Reply;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A producer of transactions on a connection of its own, which collects the broker's questions. */
final class TestProducer implements AutoCloseable {
    static final int COMMIT = EndTransactionRequestHeader.COMMIT;
    static final int ROLLBACK = EndTransactionRequestHeader.ROLLBACK;

    private final BrokerFixture broker;
    private final String group;
    private final BlockingQueue<Question> questions = new LinkedBlockingQueue<>();
    private final RemotingClient client;

    record Question(CheckTransactionStateRequestHeader header, MessageExt message) {}

    /** Where a half message is stored. */
    record Half(String uniqueKey, long queueOffset, long physicalOffset) {}

    TestProducer(BrokerFixture broker, String group) {
        this.broker = broker;
        this.group = group;
        this.client =
                new RemotingClient(
                        ClientConfig.DEFAULT,
                        broker.loops(),
                        ProcessorTable.builder()
                                .on(RequestCode.CHECK_TRANSACTION_STATE, this::asked)
                                .build(),
                        ConnectionListener.NONE);
    }

    private void asked(RemotingCommand request, Reply reply) {
        questions.add(
                new Question(
                        request.fields().as(CheckTransactionStateRequestHeader.class),
                        RecordDecoder.decode(ByteBuffer.wrap(request.bodyBytes()))));
    }

    /** Makes itself known, so that it can be asked. */
    TestProducer connect() {
        return connect("client");
    }

    TestProducer connect(String clientId) {
        HeartbeatData data =
                new HeartbeatData(clientId, List.of(new ProducerData(group)), List.of(), 0, false);
        BrokerFixture.get(
                        client.call(
                                broker.address(),
                                RemotingCommand.request(
                                        RequestCode.HEART_BEAT, CommandHeader.EMPTY, data.toJson()),
                                PATIENCE))
                .release();
        return this;
    }

    /** Sends a half message without any check of the answer. */
    Answer trySend(String topic, int queueId, String key, String moreProperties) {
        return broker.send(
                topic,
                queueId,
                "TRAN_MSG\1true\2PGROUP\1" + group + "\2UNIQ_KEY\1" + key + "\2" + moreProperties,
                key.getBytes(StandardCharsets.UTF_8));
    }

    Half send(String topic, int queueId, String key) {
        return send(topic, queueId, key, "");
    }

    Half send(String topic, int queueId, String key, String moreProperties) {
        Answer answer = trySend(topic, queueId, key, moreProperties);
        if (answer.code() != 0) {
            throw new AssertionError(answer.remark());
        }
        return new Half(
                key,
                answer.number("queueOffset"),
                MessageId.parse(answer.fields().get("msgId")).physicalOffset());
    }

    EndTransactionRequestHeader endHeader(Half half, int decision) {
        return new EndTransactionRequestHeader(
                "",
                group,
                half.queueOffset(),
                half.physicalOffset(),
                decision,
                false,
                half.uniqueKey(),
                half.uniqueKey());
    }

    Answer end(Half half, int decision) {
        return broker.call(RequestCode.END_TRANSACTION, endHeader(half, decision));
    }

    /** The next question, or a failure after a while. */
    Question awaitQuestion() throws InterruptedException {
        Question question = questions.poll(20, TimeUnit.SECONDS);
        if (question == null) {
            throw new AssertionError("the producer was not asked");
        }
        return question;
    }

    /** As clients answer: with the offsets of the question. */
    Answer answer(Question question, int decision) {
        return end(
                new Half(
                        question.header().msgId(),
                        question.header().tranStateTableOffset(),
                        question.header().commitLogOffset()),
                decision);
    }

    /** Sends a half message on its own connection, so the broker knows its sender. */
    void leaveOpen(String topic, String key) {
        String properties = "TRAN_MSG\1true\2PGROUP\1" + group + "\2UNIQ_KEY\1" + key;
        var half =
                RemotingCommand.request(
                        RequestCode.SEND_MESSAGE_V2,
                        BrokerFixture.sendHeader(topic, 0).asV2(properties),
                        new byte[1]);
        assertEquals(0, BrokerFixture.get(broker.callAsync(client, half)).code());
    }

    int questionsWaiting() {
        return questions.size();
    }

    @Override
    public void close() {
        client.close();
    }
}
