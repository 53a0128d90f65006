package io.apogeemq.broker.storage;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.common.access.Action.UPDATE;
import static io.apogeemq.remoting.code.RequestCode.ACKNOWLEDGE_LOSS;

import io.apogeemq.broker.counters.StatsFeature;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.admin.AcknowledgeLossHeader;
import io.apogeemq.remoting.protocol.admin.StatusKeys;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.loss.Loss;
import io.apogeemq.store.loss.Losses;
import io.apogeemq.store.loss.Tally;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows the confirmed messages that can't be read, until an operator acknowledges their loss. */
public final class LossFeature {
    private static final Logger log = LoggerFactory.getLogger(LossFeature.class);
    private static final Duration REVIEW_INTERVAL = Duration.ofSeconds(5);
    private static final int MAX_LISTED = 50;

    private final Losses losses;

    public LossFeature(FeatureHost host, StatsFeature stats) {
        this.losses = host.store().losses();
        host.serve(
                ACKNOWLEDGE_LOSS, this::acknowledge, Permission.cluster(UPDATE), ADMIN, ANY_ROLE);
        host.every(REVIEW_INTERVAL, "losses", losses::review, host.admin());
        stats.addStatusRows(this::statusRows);
    }

    private void acknowledge(RemotingCommand request, Reply reply) {
        try {
            for (Loss loss :
                    losses.acknowledge(request.fields().as(AcknowledgeLossHeader.class).upTo())) {
                log.info(
                        "a loss is acknowledged number={} messages={} peer={}",
                        loss.number(),
                        text(loss.messages()),
                        reply.connection().remoteAddress());
            }
            reply.succeed();
        } catch (IOException e) {
            reply.fail(
                    ResponseCode.SYSTEM_ERROR,
                    "the acknowledgement can't be saved, check the disk: " + e.getMessage());
        }
    }

    private Map<String, String> statusRows() {
        losses.reviewOrLog();
        List<Loss> reported = losses.reported();
        Map<String, Tally> byCause = new HashMap<>();
        reported.forEach(it -> byCause.merge(name(it.cause()), it.messages(), Tally::plus));
        Map<String, String> rows = new HashMap<>();
        byCause.forEach(
                (cause, messages) -> rows.put(StatusKeys.LOST_MESSAGES + cause, text(messages)));
        reported.stream()
                .mapToLong(Loss::number)
                .max()
                .ifPresent(it -> rows.put(StatusKeys.LAST_LOSS, String.valueOf(it)));
        if (reported.stream().anyMatch(this::isPartlyKept)) {
            rows.put(StatusKeys.SALVAGEABLE_END, "true");
        }
        return rows;
    }

    private boolean isPartlyKept(Loss loss) {
        try {
            return losses.records().hasUnsalvagedEnd(loss);
        } catch (IOException e) {
            return true; // salvage then says what is wrong
        }
    }

    private static String name(Loss.Cause cause) {
        return switch (cause) {
            case DAMAGE -> "damaged";
            case LOST_END -> "end";
            case NOT_ON_MASTER -> "tail";
            case DISPLACED -> "displaced";
            case FORCED -> "forced";
        };
    }

    /** Such as {@code Orders=3, Bills=1, ?}. */
    private static String text(Tally messages) {
        List<String> parts = new ArrayList<>();
        messages.byTopic().entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(MAX_LISTED)
                .forEach(it -> parts.add(it.getKey() + "=" + it.getValue()));
        if (!messages.isComplete() || messages.byTopic().size() > MAX_LISTED) {
            parts.add("?");
        }
        return String.join(", ", parts);
    }
}
