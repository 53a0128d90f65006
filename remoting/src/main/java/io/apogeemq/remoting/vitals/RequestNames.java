package io.apogeemq.remoting.vitals;

import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.Forwarded;

/** What the header of a request names; empty where it names nothing. */
public record RequestNames(String topic, String group, String forwardedFor) {
    public static RequestNames of(RemotingCommand request) {
        HeaderFields in = request.fields();
        boolean isShort = RequestCode.carriesMessages(request.code()) && in.has("b");
        return new RequestNames(
                in.stringOr(isShort ? "b" : "topic", ""),
                isShort ? in.stringOr("a", "") : group(in),
                in.stringOr(Forwarded.ADDRESS, ""));
    }

    private static String group(HeaderFields in) {
        String group = in.stringOrNull("consumerGroup");
        return group != null ? group : in.stringOr("producerGroup", in.stringOr("group", ""));
    }
}
