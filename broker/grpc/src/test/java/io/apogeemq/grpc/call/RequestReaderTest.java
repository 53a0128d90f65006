package io.apogeemq.grpc.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.SendMessageRequest;
import com.google.protobuf.ByteString;
import io.apogeemq.grpc.status.Refusal;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class RequestReaderTest {
    private static final SendMessageRequest LARGE =
            SendMessageRequest.newBuilder()
                    .addMessages(
                            Message.newBuilder()
                                    .putUserProperties("a", "b")
                                    .setBody(
                                            ByteString.copyFrom(
                                                    new byte[RequestReader.MAX_STRUCTURE_BYTES])))
                    .addMessages(Message.newBuilder().setBody(ByteString.copyFromUtf8("small")))
                    .build();

    private final RequestReader<SendMessageRequest> reader =
            RequestReader.withBulk(
                    SendMessageRequest.parser(),
                    SendMessageRequest.MESSAGES_FIELD_NUMBER,
                    Message.BODY_FIELD_NUMBER);

    @Test
    void onlyBodiesMayBeLarge() {
        byte[] bytes = LARGE.toByteArray();

        assertEquals(LARGE, reader.read(bytes));
        assertEquals(
                Code.PAYLOAD_TOO_LARGE,
                assertThrows(
                                Refusal.class,
                                () -> RequestReader.of(SendMessageRequest.parser()).read(bytes))
                        .code());
    }

    @Property(tries = 200, seed = "23")
    void aDamagedRequestIsReadOrRefused(@ForAll @IntRange(max = 20) int place, @ForAll byte value) {
        byte[] bytes = LARGE.toByteArray();
        bytes[place] = value;

        try {
            assertTrue(reader.read(bytes).getMessagesCount() <= 2);
        } catch (Refusal e) {
            assertTrue(Set.of(Code.BAD_REQUEST, Code.PAYLOAD_TOO_LARGE).contains(e.code()));
        }
    }
}
