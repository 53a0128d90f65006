package io.apogeemq.admin.cli.message;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.client.admin.LocatedMessage;
import io.apogeemq.client.compress.BodyCodec;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.message.MessageExt;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.apache.commons.cli.Option;

/** The character set in which bodies are shown. Threads: immutable. */
record BodyCharset(Charset charset) {

    /** The option; RocketMQ's commands have different names for it. */
    static Option option(String letter, String name) {
        return OptionTexts.value(
                letter, name, "character set of bodies, such as GBK (default: UTF-8)");
    }

    static BodyCharset of(Arguments arguments, String option) {
        String name = arguments.text(option).orElse("UTF-8");
        try {
            return new BodyCharset(Charset.forName(name));
        } catch (IllegalArgumentException e) {
            throw new UsageProblem(
                    "--" + option + " '" + name + "' is not a character set, such as UTF-8 or GBK");
        }
    }

    /** The message with its body in UTF-8; unchanged if the body isn't text in this character set. */
    MessageExt converted(MessageExt message) {
        if (charset.equals(StandardCharsets.UTF_8)) {
            return message;
        }
        try {
            byte[] plain =
                    BodyCodec.plainBody(
                            message.sysFlag(), message.body(), BodyCodec.DEFAULT_MAX_BYTES);
            String text = charset.newDecoder().decode(ByteBuffer.wrap(plain)).toString();
            return message.withPlainBody(text.getBytes(StandardCharsets.UTF_8));
        } catch (CharacterCodingException | MqException e) {
            return message;
        }
    }

    LocatedMessage converted(LocatedMessage located) {
        return new LocatedMessage(located.brokerName(), converted(located.message()));
    }
}
