package io.apogeemq.admin.cli;

import io.apogeemq.common.config.ByteSize;
import org.apache.commons.cli.Option;

/** The option {@code --rate} of commands that make a broker read its whole log. */
public final class ReadRate {

    private static final String DEFAULT = "64m";

    private ReadRate() {}

    public static Option option() {
        return OptionTexts.value("rate", "maximum read rate per second (default: " + DEFAULT + ")");
    }

    public static long bytesPerSecond(Arguments arguments) {
        return arguments.bytesOr("rate", ByteSize.parse(DEFAULT).orElseThrow());
    }
}
