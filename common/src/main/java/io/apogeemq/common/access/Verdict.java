package io.apogeemq.common.access;

import java.util.Optional;

/**
 * Whether a request is allowed, and why.
 *
 * @param reason a clause without secrets, like {@code the rule 'Deny Pub on Topic:orders' decides}
 * @param rule the deciding one, if a rule decides
 */
public record Verdict(boolean isAllowed, String reason, Optional<Rule> rule) {
    public static final Verdict WHITE_ADDRESS = of(true, "the address is on the white list");
    public static final Verdict SUPER_USER = of(true, "a super user may do everything");
    public static final Verdict UNKNOWN_USER = of(false, "there is no such user");
    public static final Verdict DISABLED = of(false, "the user is disabled");
    public static final Verdict NO_RULE = of(false, "no rule of the user matches");

    private static Verdict of(boolean isAllowed, String reason) {
        return new Verdict(isAllowed, reason, Optional.empty());
    }

    static Verdict by(Rule rule) {
        return new Verdict(
                rule.decision() == Decision.ALLOW,
                "the rule '" + rule + "' decides",
                Optional.of(rule));
    }
}
