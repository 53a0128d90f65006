package io.apogeemq.admin.cli.migrate;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.common.concurrent.Deadline;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.commons.cli.Option;

/** The option {@code --wait} of the checks. */
final class Waiting {
    private static final int MAX_SECONDS = 7 * 24 * 3600;
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private Waiting() {}

    static Option option(String condition) {
        return OptionTexts.value("wait", "wait up to so many seconds until " + condition);
    }

    /** The last look. The exit code is 1 unless that is good. */
    static <T> T until(Invocation call, Supplier<T> look, Predicate<T> isGood) {
        Deadline end =
                Deadline.after(
                        Duration.ofSeconds(call.arguments().intOr("wait", 0, 0, MAX_SECONDS)),
                        call.clock());
        T now = look.get();
        while (!isGood.test(now) && !end.hasPassed()) {
            call.pause(PAUSE.toNanos());
            now = look.get();
        }
        call.exitWith(isGood.test(now) ? 0 : 1);
        return now;
    }
}
