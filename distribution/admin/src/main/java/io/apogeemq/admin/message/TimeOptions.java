package io.apogeemq.admin.message;

import io.apogeemq.admin.Arguments;
import io.apogeemq.admin.OptionTexts;
import io.apogeemq.admin.UsageProblem;
import io.apogeemq.admin.output.TimeText;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.commons.cli.Option;

/** Options with a time. Threads: pure functions. */
public final class TimeOptions {
    private TimeOptions() {}

    /** The start of a time range. */
    static Option since(String letter, String name) {
        return OptionTexts.value(letter, name, "stored since: ms or yyyy-MM-dd#HH:mm:ss:SSS");
    }

    /** The end of a time range, inclusive. */
    public static Option until(String letter, String name) {
        return OptionTexts.value(letter, name, "stored until: ms, now or yyyy-MM-dd#HH:mm:ss:SSS");
    }

    /** Milliseconds since 1970; empty if the option is absent. */
    public static OptionalLong millis(Arguments arguments, String option) {
        Optional<String> text = arguments.text(option);
        if (text.isEmpty()) {
            return OptionalLong.empty();
        }
        OptionalLong time = TimeText.parse(text.get(), System.currentTimeMillis());
        if (time.isEmpty()) {
            throw new UsageProblem(
                    "--"
                            + option
                            + " '"
                            + text.get()
                            + "' must be milliseconds since 1970, now, or a time like"
                            + " 2026-01-31#23:59:59:000");
        }
        return time;
    }
}
