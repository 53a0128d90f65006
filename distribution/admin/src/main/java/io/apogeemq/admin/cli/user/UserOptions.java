package io.apogeemq.admin.cli.user;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.operations.user.UserEdit;
import io.apogeemq.common.error.MqException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** What the commands about users share. */
public final class UserOptions {
    private UserOptions() {}

    /** Parses an option here, so that a mistake is reported before any broker is changed. */
    public static <T> T required(Invocation call, String option, Function<String, T> parser) {
        String text = call.arguments().require(option);
        try {
            return parser.apply(text);
        } catch (MqException e) {
            throw new UsageProblem("--" + option + ": " + e.getMessage());
        }
    }

    /** An empty value is a mistake: an unset shell variable must not widen a rule or a deletion. */
    static <T> Optional<T> optional(Invocation call, String option, Function<String, T> parser) {
        return call.arguments().has(option)
                ? Optional.of(required(call, option, parser))
                : Optional.empty();
    }

    static List<String> split(String list) {
        return Arrays.stream(list.split(",", -1)).map(String::strip).toList();
    }

    /**
     * Makes a change on each target, and prints RocketMQ's line for it.
     *
     * @param change takes an address, and returns a warning
     */
    static void changeEach(
            Invocation call,
            IfMissing rule,
            String what,
            String user,
            UnaryOperator<String> change) {
        changeEach(call, rule, what, user, change, master -> {});
    }

    /** @param followUp gets a broker that has made the change, also if others have failed */
    static void changeEach(
            Invocation call,
            IfMissing rule,
            String what,
            String user,
            UnaryOperator<String> change,
            Consumer<String> followUp) {
        Targets targets = Targets.of(call, rule);
        List<String> changed = new ArrayList<>();
        targets.each(
                address -> {
                    warn(call, address, change.apply(address));
                    changed.add(address);
                    call.line(what + " to " + address + " success.");
                });
        changed.stream().findFirst().ifPresent(followUp);
        targets.finish(call, json -> json.member("username", user));
    }

    static void warn(Invocation call, String address, String remark) {
        if (!remark.isEmpty() && !remark.equals(UserEdit.NO_WARNING)) {
            call.warn(address + ": " + remark);
        }
    }
}
