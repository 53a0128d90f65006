package io.apogeemq.admin.cli.cluster;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.commons.cli.Option;

/**
 * Runs a command once, or with {@code --interval} until it is interrupted. Threads: confined to the
 * main thread.
 */
final class Repetition {
    private static final int MAX_INTERVAL_SECONDS = 86_400;

    private Repetition() {}

    static Option option() {
        return OptionTexts.value("i", "interval", "refresh interval in seconds");
    }

    static Consumer<Invocation> of(Consumer<Invocation> command) {
        return call -> {
            int seconds = call.arguments().intOr("interval", 0, 0, MAX_INTERVAL_SECONDS);
            do {
                command.accept(call);
            } while (seconds > 0 && pause(seconds));
        };
    }

    private static boolean pause(int seconds) {
        try {
            TimeUnit.SECONDS.sleep(seconds);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
