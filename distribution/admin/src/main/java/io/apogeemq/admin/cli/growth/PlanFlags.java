package io.apogeemq.admin.cli.growth;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.operations.growth.PlanOptions;
import io.apogeemq.admin.operations.growth.PlanOptions.Mode;
import java.time.Duration;
import org.apache.commons.cli.Option;
import org.apache.commons.cli.OptionGroup;

/** The {@link PlanOptions} on the command line. */
public final class PlanFlags {
    private static final int MAX_RATE = 10_000_000;
    // Apache's clients fetch routes every 30 s and rebalance every 20 s.
    private static final int DEFAULT_ROUTE_WAIT_SECONDS = 60;
    private static final int MAX_ROUTE_WAIT_SECONDS = 3600;

    private PlanFlags() {}

    /**
     * {@code --dryRun}, {@code --status} and {@code --stop}, which exclude each other.
     *
     * @param stopping what {@code --stop} does, for the help text
     */
    public static OptionGroup modes(String stopping) {
        return OptionTexts.atMostOneOf(
                OptionTexts.flag(null, "dryRun", "only check and show the plan"),
                OptionTexts.flag("s", "status", "only show how far it is"),
                OptionTexts.flag("x", "stop", stopping));
    }

    /** {@code --rate}, for commands that copy messages. */
    public static Option rateOption() {
        return OptionTexts.value(
                "rate", "maximum number of messages per second on each broker (default: no limit)");
    }

    /** {@code --routeWait}, for commands that change routes. */
    public static Option routeWaitOption() {
        return OptionTexts.value(
                "routeWait",
                "seconds that clients need to fetch a route and rebalance (default: "
                        + DEFAULT_ROUTE_WAIT_SECONDS
                        + ")");
    }

    /** Options that the command does not have get their defaults. */
    public static PlanOptions read(Arguments arguments) {
        return new PlanOptions(
                mode(arguments),
                arguments.intOr("rate", PlanOptions.NO_LIMIT, 1, MAX_RATE),
                Duration.ofSeconds(
                        arguments.intOr(
                                "routeWait",
                                DEFAULT_ROUTE_WAIT_SECONDS,
                                0,
                                MAX_ROUTE_WAIT_SECONDS)));
    }

    private static Mode mode(Arguments arguments) {
        if (arguments.has("dryRun")) {
            return Mode.DRY_RUN;
        }
        if (arguments.has("status")) {
            return Mode.STATUS;
        }
        return arguments.has("stop") ? Mode.STOP : Mode.RUN;
    }
}
