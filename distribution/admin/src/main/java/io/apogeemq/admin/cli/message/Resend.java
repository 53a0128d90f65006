package io.apogeemq.admin.cli.message;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.client.admin.LocatedMessage;
import io.apogeemq.client.compress.BodyCodec;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendOptions;
import io.apogeemq.client.producer.SendReceipt;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.remoting.json.JsonBody;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Sends stored messages to their topics again, with their ids. Every group gets them.
 *
 * <p>Threads: confined to the main thread.
 */
final class Resend {
    private static final String GROUP = "ReSendMsgById";
    private static final SendOptions LONG_TIMEOUT =
            SendOptions.DEFAULT.withTimeout(Duration.ofSeconds(15));

    private Resend() {}

    static void run(Invocation call, List<LocatedMessage> messages) {
        List<JsonBody> results = new ArrayList<>();
        try (Producer producer =
                Producer.builder().connections(call.admin().connections()).group(GROUP).build()) {
            for (LocatedMessage located : messages) {
                MessageExt stored = located.message();
                byte[] plain =
                        BodyCodec.plainBody(
                                stored.sysFlag(), stored.body(), BodyCodec.DEFAULT_MAX_BYTES);
                SendReceipt receipt =
                        producer.send(
                                stored.withPlainBody(plain).toMessage(stored.topic()),
                                LONG_TIMEOUT);
                call.line(
                        "SendResult [sendStatus="
                                + receipt.status()
                                + ", msgId="
                                + receipt.messageId()
                                + ", offsetMsgId="
                                + receipt.offsetMessageId()
                                + "]");
                results.add(
                        json ->
                                json.beginObject()
                                        .member("msgId", receipt.messageId())
                                        .member("offsetMsgId", receipt.offsetMessageId())
                                        .member("sendResult", receipt.status().name())
                                        .endObject());
            }
        }
        call.answerMembers(json -> json.objects("results", results), out -> {});
    }
}
