package io.apogeemq.admin.mqstore;

import io.apogeemq.admin.output.StrictText;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonOut;
import java.net.InetSocketAddress;
import java.util.Base64;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A stored message as JSON. A compressed body is not decompressed but written in base64.
 *
 * @param form format of the body, in member {@code body} or {@code bodyBase64}
 */
record MessageJson(MessageExt message, BodyForm form) implements JsonBody {

    /** Output formats of the body. */
    enum BodyForm {
        /** Text if valid UTF-8, else base64. */
        AUTO,
        BASE64,
        NONE
    }

    @Override
    public void write(JsonOut json) {
        json.beginObject();
        writeBody(json);
        json.member("bornHost", text(message.bornHost()))
                .member("bornTime", message.bornTimestamp())
                .member("flag", message.flag())
                .member("physicalOffset", message.physicalOffset())
                .member("preparedTransactionOffset", message.preparedTransactionOffset())
                .texts("properties", new TreeMap<>(message.properties().asMap()))
                .member("queueId", message.queueId())
                .member("queueOffset", message.queueOffset())
                .member("reconsumeTimes", message.reconsumeTimes())
                .member("recordBytes", message.storedBytes())
                .member("storeHost", text(message.storeHost()))
                .member("storeTime", message.storeTimestamp())
                .member("sysFlag", message.sysFlag())
                .member("topic", message.topic())
                .endObject();
    }

    private void writeBody(JsonOut json) {
        if (form == BodyForm.NONE) {
            return;
        }
        Optional<String> text =
                form == BodyForm.AUTO && !message.isCompressed()
                        ? StrictText.decode(message.body())
                        : Optional.empty();
        if (text.isPresent()) {
            json.member("body", text.get());
        } else {
            json.member("bodyBase64", Base64.getEncoder().encodeToString(message.body()));
        }
    }

    private static String text(InetSocketAddress host) {
        String address = host.getAddress().getHostAddress();
        return (address.contains(":") ? "[" + address + "]" : address) + ":" + host.getPort();
    }
}
