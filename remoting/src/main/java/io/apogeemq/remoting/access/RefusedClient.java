package io.apogeemq.remoting.access;

import io.apogeemq.common.access.IpAddress;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.code.RequestCode;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * The latest refusal of a producer or consumer. Those of tools don't count, because they stop no message.
 *
 * <p>Threads: safe for any thread.
 */
final class RefusedClient {
    /** A refused consumer asks again at least every 20 seconds, when it rebalances. */
    private static final Duration RECENT = Duration.ofSeconds(30);

    private static final Set<Integer> OF_APPLICATIONS =
            Set.of(
                    RequestCode.SEND_MESSAGE,
                    RequestCode.SEND_MESSAGE_V2,
                    RequestCode.SEND_BATCH_MESSAGE,
                    RequestCode.SEND_REPLY_MESSAGE,
                    RequestCode.SEND_REPLY_MESSAGE_V2,
                    RequestCode.HEART_BEAT,
                    RequestCode.GET_CONSUMER_LIST_BY_GROUP,
                    RequestCode.QUERY_ASSIGNMENT,
                    RequestCode.LOCK_BATCH_MQ,
                    RequestCode.PULL_MESSAGE,
                    RequestCode.LITE_PULL_MESSAGE,
                    RequestCode.POP_MESSAGE,
                    RequestCode.NOTIFICATION);

    private record Refusal(String user, IpAddress from, int code, String why, long nanos) {}

    private final Clock clock;
    private volatile Refusal latest; // null: none yet

    RefusedClient(Clock clock) {
        this.clock = clock;
    }

    /** @param isForwarded by the gRPC gateway, which serves only applications */
    void note(String user, IpAddress from, int code, boolean isForwarded, String why) {
        if (isForwarded || OF_APPLICATIONS.contains(code)) {
            latest = new Refusal(user, from, code, why, clock.nanoTime());
        }
    }

    /** Only super users and the refused user learn the names. */
    Optional<String> recent(Rights asker) {
        return Optional.ofNullable(latest)
                .filter(it -> clock.nanoTime() - it.nanos < RECENT.toNanos())
                .map(
                        it ->
                                asker.isOrOversees(it.user)
                                        ? text(it)
                                        : RequestCode.nameOf(it.code)
                                                + " of another client, which a super user can see");
    }

    private static String text(Refusal refusal) {
        String user = refusal.user.isEmpty() ? "" : " of user " + AuditLog.quoted(refusal.user);
        String text =
                RequestCode.nameOf(refusal.code)
                        + user
                        + " from "
                        + refusal.from
                        + ": "
                        + refusal.why;
        return text.replaceAll("\\p{Cc}", "?"); // the client has chosen the name of its topic
    }
}
