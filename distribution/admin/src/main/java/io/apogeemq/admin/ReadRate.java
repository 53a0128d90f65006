package io.apogeemq.admin;

import io.apogeemq.common.config.ByteSize;
import java.util.OptionalLong;
import org.apache.commons.cli.Option;

/** The option {@code --rate} of commands that make a broker read its whole log. */
public final class ReadRate {

    private static final String DEFAULT = "64m";

    private ReadRate() {}

    public static Option option() {
        return OptionTexts.value("rate", "maximum read rate per second (default: " + DEFAULT + ")");
    }

    public static long bytesPerSecond(Arguments arguments) {
        String text = arguments.text("rate").orElse(DEFAULT);
        OptionalLong bytes = ByteSize.parse(text);
        if (bytes.isEmpty() || bytes.getAsLong() <= 0) {
            throw new UsageProblem("--rate '" + text + "' must be a size, e.g. 64m");
        }
        return bytes.getAsLong();
    }
}
