package io.apogeemq.client.consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.fake.FakeBroker;
import io.apogeemq.client.fake.FakeNameServer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.TraceWriter;
import io.apogeemq.client.trace.TraceRecord;
import io.apogeemq.client.trace.TraceRecord.Consumed;
import io.apogeemq.client.trace.TraceRecord.Delivered;
import io.apogeemq.client.trace.TraceRecord.Result;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

@Live
class TracedListenerTest {
    @Test
    void tracesTheBeginningAndTheEndOfEachCall() throws Exception {
        List<TraceRecord> records = new ArrayList<>();
        try (EventLoops loops = new EventLoops("fake-io", 1, EventLoops.Transport.AUTO);
                FakeNameServer nameServer = new FakeNameServer(loops);
                FakeBroker broker = new FakeBroker("broker-a", loops);
                ClientConnections connections =
                        ClientConnections.builder().nameServers(nameServer.address()).build()) {
            nameServer.addTopic("traces", 1, broker);
            connect(connections);
            try (TraceWriter trace = new TraceWriter(connections, "traces")) {
                consume(trace, connections, messages -> ConsumeResult.SUCCESS);
                consume(trace, connections, messages -> ConsumeResult.RETRY_LATER);
                consume(trace, connections, messages -> ConsumeResult.successOfFirst(1));
                consume(trace, connections, messages -> null);
                assertThrows(
                        IOException.class,
                        () ->
                                consume(
                                        trace,
                                        connections,
                                        messages -> {
                                            throw new IOException("as the test wants it");
                                        }));
            }
            broker.sentBodies().forEach(it -> records.addAll(TraceRecord.decodeAll(it)));
        }

        List<Result> results = new ArrayList<>();
        for (int i = 0; i < records.size(); i += 2) {
            Delivered begin = (Delivered) records.get(i);
            Consumed end = (Consumed) records.get(i + 1);
            assertEquals("traced", begin.messageId());
            assertEquals("k", begin.keys());
            assertEquals(2, begin.reconsumeTimes());
            assertEquals(begin.callId(), end.callId());
            assertEquals(end.result() == Result.SUCCESS, end.success());
            results.add(end.result());
        }
        assertEquals(
                List.of(
                        Result.SUCCESS,
                        Result.RETRY_LATER,
                        Result.SUCCESS,
                        Result.RETURNED_NULL,
                        Result.EXCEPTION),
                results);
    }

    /** On a busy machine the first send takes longer than a trace may. */
    private static void connect(ClientConnections connections) {
        try (Producer producer =
                Producer.builder()
                        .connections(connections)
                        .group("g")
                        .sendTimeout(Duration.ofMinutes(1))
                        .build()) {
            producer.send(Message.of("traces", new byte[1]));
        }
    }

    private static void consume(
            TraceWriter trace, ClientConnections connections, BatchListener listener)
            throws Exception {
        MessageExt traced = message("UNIQ_KEY\1traced\2KEYS\1k\2TRACE_ON\1true\2");
        MessageExt untraced = message("UNIQ_KEY\1untraced\2TRACE_ON\1false\2");
        new TracedListener(listener, "group", trace, connections.clock())
                .consume(List.of(traced, untraced));
    }

    private static MessageExt message(String properties) {
        return TestMessages.at("t", 0, 0)
                .withReconsumeTimes(2)
                .withProperties(MessageProperties.parse(properties));
    }
}
