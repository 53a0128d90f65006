package io.apogeemq.remoting.server;

import io.apogeemq.common.budget.Account;
import io.apogeemq.common.budget.Charge;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.ClientQuirk;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.transport.ChannelConnection;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats the refused send-backs of clients that {@link ClientQuirk#GIVES_UP_SEND_BACK give them up}. Each attempt
 * meets all checks again. The requests outlast their connection and a change of the role, but not the ports.
 *
 * <p>Threads: safe for any thread; a request is repeated on the io thread that has read it.
 *
 * <p>Errors: what is given up is logged with its offset, since the consumer has moved on.
 */
final class KeptSendBacks {
    private static final Logger log = LoggerFactory.getLogger(KeptSendBacks.class);

    /** One a second, which covers a slow hand-over. */
    private static final int QUICK_ATTEMPTS = 30;

    private static final int LATER_PAUSE_SECONDS = 10;

    /** About an hour. */
    private static final int MAX_ATTEMPTS = QUICK_ATTEMPTS + 360;

    /** Far above the memory of one, so that the budget also limits the work of repeating them. */
    private static final int PRICE_BYTES = 8192;

    /** Serves a request as if its connection had sent it again. */
    interface Repeater {
        void repeat(
                RemotingCommand request,
                ChannelConnection connection,
                Consumer<RemotingCommand> onAnswer);
    }

    private record Key(String user, String group, String physicalOffset, String messageId) {}

    private record SendBack(
            Key key, RemotingCommand request, ChannelConnection connection, Charge charge) {}

    private final Map<Key, SendBack> kept = new ConcurrentHashMap<>();
    private final LogThrottle warnings = new LogThrottle(Duration.ofSeconds(10), Clock.SYSTEM);
    private final LogThrottle losses = new LogThrottle(Duration.ofSeconds(1), Clock.SYSTEM);
    private final Repeater server;
    private volatile boolean isClosed;

    KeptSendBacks(Repeater server) {
        this.server = server;
    }

    /** The client still gets the refusal: after a timeout it would close the connection, and lose its pulls. */
    void keepIfRefused(RemotingCommand request, ChannelReply reply) {
        RemotingCommand copy = request.withBody(Unpooled.EMPTY_BUFFER).detach();
        reply.answerThrough(
                answer -> {
                    onFirstAnswer(copy, reply, answer);
                    reply.write(answer);
                });
    }

    private void onFirstAnswer(
            RemotingCommand request, ChannelReply reply, RemotingCommand answer) {
        HeaderFields fields = request.fields();
        var key =
                new Key(
                        reply.rights().user(),
                        fields.stringOr("group", ""),
                        fields.stringOr("offset", ""),
                        fields.stringOr("originMsgId", ""));
        Account payer = reply.account().user();
        long bytes = PRICE_BYTES + 3L * request.receivedBytes();
        if (answer.code() == ResponseCode.SUCCESS) {
            forget(key); // the client's second attempt
        } else if (mayPass(answer)
                && payer.couldDouble(Holding.LEASES)
                && payer.fits(Holding.LEASES, bytes)) {
            keep(
                    new SendBack(
                            key,
                            request,
                            reply.connection(),
                            payer.chargeAnyway(Holding.LEASES, bytes)),
                    answer.remark());
        } else if (!kept.containsKey(key)) {
            long suppressed = losses.pass();
            if (suppressed != LogThrottle.SUPPRESSED) {
                logLoss(key, answer.remark(), suppressed);
            }
        }
    }

    private boolean mayPass(RemotingCommand refusal) {
        return switch (refusal.code()) {
            case ResponseCode.INVALID_PARAMETER, ResponseCode.REQUEST_CODE_NOT_SUPPORTED -> false;
            case ResponseCode.NO_PERMISSION -> false; // each attempt would go into the audit log
            default -> !isClosed;
        };
    }

    private void keep(SendBack sendBack, String reason) {
        if (kept.putIfAbsent(sendBack.key, sendBack) != null) {
            sendBack.charge.release();
            return;
        }
        plan(sendBack, 1);
        warnings.warn(
                log,
                "a failed message can't be taken back; trying again for an hour, unless this broker stops"
                        + " group={} reason={}",
                sendBack.key.group,
                reason);
    }

    private void plan(SendBack sendBack, int attempt) {
        int seconds = attempt <= QUICK_ATTEMPTS ? 1 : LATER_PAUSE_SECONDS;
        sendBack.connection
                .ioThread()
                .schedule(() -> repeat(sendBack, attempt), seconds, TimeUnit.SECONDS);
    }

    private void repeat(SendBack sendBack, int attempt) {
        if (isClosed) {
            close(); // it came in meanwhile
        } else if (sendBack.equals(kept.get(sendBack.key))) {
            server.repeat(
                    sendBack.request,
                    sendBack.connection,
                    answer -> onAnswer(sendBack, attempt, answer));
        }
    }

    private void onAnswer(SendBack sendBack, int attempt, RemotingCommand answer) {
        answer.release();
        if (answer.code() == ResponseCode.SUCCESS) {
            forget(sendBack.key);
        } else if (mayPass(answer) && attempt < MAX_ATTEMPTS) {
            plan(sendBack, attempt + 1);
        } else {
            giveUp(sendBack.key, answer.remark());
        }
    }

    private boolean forget(Key key) {
        SendBack gone = kept.remove(key);
        if (gone != null) {
            gone.charge.release();
        }
        return gone != null;
    }

    private void giveUp(Key key, String reason) {
        if (forget(key)) {
            logLoss(key, reason, 0);
        }
    }

    private static void logLoss(Key key, String reason, long suppressed) {
        log.warn(
                "a failed message was not taken back, and its consumer may skip it; reset the group's offsets to get it again"
                        + " group={} physicalOffset={} reason={} suppressed={}",
                key.group,
                key.physicalOffset,
                reason,
                suppressed);
    }

    void close() {
        isClosed = true;
        kept.keySet().forEach(key -> giveUp(key, "this broker closes its ports"));
    }
}
