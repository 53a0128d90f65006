package io.apogeemq.remoting.server;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.ClientQuirk;
import io.apogeemq.remoting.command.LanguageCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.offset.OffsetResponseHeader;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Withholds or replaces the refusals that a client would take for something else: see {@link ClientQuirk}. They
 * have been counted by then, so {@code doctor} shows them like any other.
 *
 * <p>Threads: safe for any thread.
 */
final class MisreadRefusals {
    private static final Logger log = LoggerFactory.getLogger(MisreadRefusals.class);

    private static final long UNREADABLE_OFFSET = -2;

    private final LogThrottle warnings = new LogThrottle(Duration.ofSeconds(10), Clock.SYSTEM);
    private final KeptSendBacks sendBacks;

    MisreadRefusals(KeptSendBacks sendBacks) {
        this.sendBacks = sendBacks;
    }

    /** Call before anybody can answer the request. Hot: one switch. */
    void guard(RemotingCommand request, ChannelReply reply) {
        LanguageCode language = request.language();
        switch (request.code()) {
            case RequestCode.CONSUMER_SEND_MSG_BACK -> {
                if (ClientQuirk.TAKES_REFUSED_SEND_BACK_AS_DONE.appliesTo(language)) {
                    String group = request.fields().stringOr("group", "");
                    reply.answerThrough(
                            answer -> {
                                warnIfRefused(group, reply, answer);
                                sendIfSuccess(reply, answer);
                            });
                } else if (ClientQuirk.GIVES_UP_SEND_BACK.appliesTo(language)) {
                    sendBacks.keepIfRefused(request, reply);
                }
            }
            case RequestCode.GET_CONSUMER_LIST_BY_GROUP -> {
                if (ClientQuirk.TAKES_REFUSED_MEMBERS_AS_NONE.appliesTo(language)) {
                    reply.answerThrough(answer -> sendIfSuccess(reply, answer));
                }
            }
            case RequestCode.QUERY_CONSUMER_OFFSET -> {
                if (ClientQuirk.TAKES_REFUSED_OFFSET_AS_NONE.appliesTo(language)) {
                    reply.answerThrough(answer -> reply.write(asOffset(answer)));
                }
            }
            default -> {}
        }
    }

    private void warnIfRefused(String group, Reply reply, RemotingCommand answer) {
        if (answer.code() != ResponseCode.SUCCESS) {
            warnings.warn(
                    log,
                    "a failed message can't be taken back; its consumer gets no answer, so that it keeps the message"
                            + " group={} peer={} reason={}",
                    group,
                    reply.connection().remoteAddress(),
                    answer.remark());
        }
    }

    private static void sendIfSuccess(ChannelReply reply, RemotingCommand answer) {
        if (answer.code() == ResponseCode.SUCCESS) {
            reply.write(answer);
        } else {
            answer.release();
        }
    }

    private static RemotingCommand asOffset(RemotingCommand answer) {
        if (answer.code() == ResponseCode.SUCCESS
                || answer.code() == ResponseCode.QUERY_NOT_FOUND) {
            return answer;
        }
        answer.release();
        return RemotingCommand.response(
                ResponseCode.SUCCESS, answer.remark(), new OffsetResponseHeader(UNREADABLE_OFFSET));
    }
}
