package io.apogeemq.console.message;

import io.apogeemq.admin.diagnosis.finding.ShellWords;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendOptions;
import io.apogeemq.client.producer.SendReceipt;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.api.Required;
import io.apogeemq.console.frame.Call;
import io.apogeemq.console.frame.Link;
import io.apogeemq.console.frame.Site;
import io.apogeemq.http.HttpError;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Sends one message, from a form or from the body of a request. */
public final class SendPages {
    private static final String PRODUCER_GROUP = "mqconsole";
    private static final SendOptions OPTIONS =
            SendOptions.DEFAULT.withTimeout(Duration.ofSeconds(15));

    /** The topic of the form. */
    record Target(String topic) {}

    /** @param curl a command that sends a message */
    public record Form(String topic, String curl) {}

    /** All of a message but its body. */
    public record Envelope(
            String topic,
            String tag,
            @Doc("Separated by blanks") String keys,
            @Doc("name=value; can be repeated") Map<String, String> property,
            @Doc("Deliver it later: +30s, 2026-11-22 08:00, ISO 8601 or milliseconds")
                    String deliverAt) {
        public Envelope {
            requireNoSeparator("tag", tag);
            requireNoSeparator("keys", keys);
            property.forEach((name, value) -> requireNoSeparator("property", name + value));
        }

        /** They end the names and values of a stored message's properties. */
        private static void requireNoSeparator(String field, String text) {
            if (text.indexOf(MessageProperties.NAME_END) >= 0
                    || text.indexOf(MessageProperties.VALUE_END) >= 0) {
                throw new IllegalArgumentException(
                        "'" + field + "' must not hold the control characters 0x01 and 0x02");
            }
        }
    }

    record Typed(Envelope envelope, @Required String body) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Raw(Envelope envelope, byte[] body) {}

    /** Where a message was stored. */
    public record Sent(
            @Doc("Always SEND_OK; a send that is not confirmed fails with 503") String sendResult,
            String msgId,
            String offsetMsgId,
            String brokerName,
            int queueId,
            long queueOffset) {}

    private final AdminClient admin;

    public SendPages(Site site, AdminClient admin) {
        this.admin = admin;
        site.view("/topics/{topic}/send", Target.class, Form.class, this::form)
                .page("message/send.jte");
        site.action(
                        "/topics/{topic}/send",
                        Typed.class,
                        Sent.class,
                        (call, in) ->
                                send(
                                        call,
                                        in.envelope(),
                                        in.body().getBytes(StandardCharsets.UTF_8)))
                .form((in, sent) -> confirmation(sent));
        site.action(
                        "/topics/{topic}/messages",
                        Raw.class,
                        Sent.class,
                        (call, in) -> send(call, in.envelope(), in.body()))
                .api("Send the body of the request as a message");
    }

    private Form form(Call call, Target target) {
        admin.topics().route(target.topic());
        String url =
                (call.request().isSecure() ? "https://" : "http://")
                        + call.request().header("Host").orElse("localhost")
                        + Link.topic(target.topic()).slash("messages").api();
        String user =
                call.visitor().isSignedIn()
                        ? "-u " + ShellWords.line(List.of(call.visitor().name())) + " "
                        : "";
        return new Form(
                target.topic(),
                "curl " + user + "--data-binary 'hello' '" + url + "?tag=test&keys=key-1'");
    }

    private Sent send(Call call, Envelope envelope, byte[] body) {
        admin.topics().route(envelope.topic()); // a typing error must not create a topic
        Message message = message(call, envelope, body);
        try (Producer producer =
                Producer.builder().connections(admin.connections()).group(PRODUCER_GROUP).build()) {
            SendReceipt receipt = producer.send(message, OPTIONS);
            return new Sent(
                    receipt.status().name(),
                    receipt.messageId(),
                    receipt.offsetMessageId(),
                    receipt.queue().brokerName(),
                    receipt.queue().queueId(),
                    receipt.queueOffset());
        }
    }

    private static Message message(Call call, Envelope envelope, byte[] body) {
        try {
            Message.Builder message = Message.builder(envelope.topic()).body(body);
            if (!envelope.tag().isBlank()) {
                message.tags(envelope.tag().strip());
            }
            if (!envelope.keys().isBlank()) {
                message.keys(envelope.keys().strip());
            }
            if (!envelope.deliverAt().isBlank()) {
                // An unescaped '+' in a URL arrives as a blank.
                String time = envelope.deliverAt().replaceFirst("^ (?=\\d+[a-z][a-z\\d]*$)", "+");
                long now = System.currentTimeMillis();
                long due = call.ui().parsePlausibleTime(time);
                if (due < now) {
                    throw new HttpError(400, call.ui().t("time.past", time));
                }
                message.deliverAt(Instant.ofEpochMilli(due));
            }
            envelope.property().forEach(message::property);
            return message.build();
        } catch (IllegalArgumentException e) {
            throw new HttpError(400, e.getMessage());
        }
    }

    private static Link confirmation(Sent sent) {
        return Link.to("messages", sent.offsetMsgId().isEmpty() ? sent.msgId() : sent.offsetMsgId())
                .done("message.sent");
    }
}
