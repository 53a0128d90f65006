package io.apogeemq.logging;

import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import java.nio.charset.StandardCharsets;

/**
 * One JSON object for each event. Escapes all {@link ControlCharacters}, also those that JSON allows,
 * so that a line is safe on a terminal. A parser gets the exact text.
 */
final class JsonLines extends JsonEncoder {
    JsonLines() {
        setWithFormattedMessage(true);
        setWithMessage(false);
        setWithArguments(false);
        setWithSequenceNumber(false);
        setWithNanoseconds(false);
        setWithContext(false);
        setWithMDC(false);
    }

    @Override
    public byte[] encode(ILoggingEvent event) {
        String object = new String(super.encode(event), StandardCharsets.UTF_8).stripTrailing();
        return (ControlCharacters.escape(object) + '\n').getBytes(StandardCharsets.UTF_8);
    }
}
