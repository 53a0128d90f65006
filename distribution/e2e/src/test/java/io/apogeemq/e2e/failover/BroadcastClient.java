package io.apogeemq.e2e.failover;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.group.BroadcastStarts;
import io.apogeemq.remoting.protocol.pop.AckMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.PopMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import io.apogeemq.remoting.protocol.retry.ConsumerSendMsgBackRequestHeader;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * Makes a gateway's requests for one client of a broadcasting group, since no SDK can choose its id.
 * {@code write-nodes} runs this file alone, with the libraries of a release.
 */
final class BroadcastClient {
    private static final String MASTER = "127.0.0.1:10911";
    private static final String GROUP = "Radio";
    private static final String TOPIC = "News";
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private BroadcastClient() {}

    /** Gives the first message up, which its history notes. */
    public static void main(String[] args) {
        try (AdminClient admin = AdminClient.direct(MASTER)) {
            PoppedMessage first = next(admin);
            var back =
                    new ConsumerSendMsgBackRequestHeader(
                            first.message().physicalOffset(), GROUP, -1, "", TOPIC, false, -1);
            call(admin, RequestCode.CONSUMER_SEND_MSG_BACK, back, new byte[0]).release();
            var ack = AckMessageRequestHeader.of(GROUP, TOPIC, first.receipt(), true);
            call(admin, RequestCode.ACK_MESSAGE, ack, new byte[0]).release();
        }
    }

    /** The topics in which the master knows this client's start. */
    static Set<String> topics(AdminClient admin) {
        byte[] none = new BroadcastStarts(Map.of()).toJson();
        RemotingCommand answer =
                call(
                        admin,
                        RequestCode.JOIN_BROADCAST,
                        out -> out.put("consumerGroup", GROUP),
                        none);
        try {
            return WireJson.read(answer.bodyBytes(), BroadcastStarts.class).millis().keySet();
        } finally {
            answer.release();
        }
    }

    /** A master that does not know the client lets it begin at the first message. */
    static PoppedMessage next(AdminClient admin) {
        CommandHeader pop =
                out -> {
                    out.put("consumerGroup", GROUP);
                    out.put("topic", TOPIC);
                    out.put("queueId", 0);
                    out.put("maxMsgNums", 1);
                    out.put("invisibleTime", PATIENCE.toMillis());
                    out.put("pollTime", PATIENCE.toMillis() / 2);
                    out.put("initMode", PopMessageRequestHeader.FROM_LAST);
                    out.put(BroadcastStarts.AGE, Long.MAX_VALUE);
                };
        RemotingCommand answer = call(admin, RequestCode.POP_MESSAGE, pop, new byte[0]);
        try {
            return PoppedMessage.allOf(answer, "broker-a").get(0);
        } finally {
            answer.release();
        }
    }

    private static RemotingCommand call(
            AdminClient admin, int code, CommandHeader header, byte[] body) {
        CommandHeader withClient =
                out -> {
                    header.write(out);
                    out.put(BroadcastStarts.CLIENT, "listener");
                };
        RemotingCommand request = RemotingCommand.request(code, withClient, body);
        RemotingCommand answer = admin.connections().call(MASTER, request, PATIENCE).join();
        if (answer.code() != ResponseCode.SUCCESS) {
            throw new IllegalStateException("code " + answer.code() + ": " + answer.remark());
        }
        return answer;
    }
}
