package io.apogeemq.e2e.replication;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.pop.AckMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.ChangeInvisibleTimeRequestHeader;
import io.apogeemq.remoting.protocol.pop.PopMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The group "P", which pops the topic "Orders" from one broker. Its leases last an hour. */
record PoppingGroup(AdminClient admin, String address) {
    static final String RETRIES = "%RETRY%P_Orders";

    /** What there is now. */
    List<PoppedMessage> pop() {
        return pop("P", PopMessageRequestHeader.FROM_FIRST);
    }

    /** The same for any group. */
    List<PoppedMessage> pop(String group, int initMode) {
        var header =
                new PopMessageRequestHeader(
                        group, "Orders", -1, 32, 3_600_000, 0, 0, initMode, "", "", false, "",
                        false);
        RemotingCommand answer = call(RequestCode.POP_MESSAGE, header);
        try {
            return answer.code() == 0 ? PoppedMessage.allOf(answer, "any") : List.of();
        } finally {
            answer.release();
        }
    }

    /** Waits for so many different messages. */
    List<PoppedMessage> pop(int count) {
        List<PoppedMessage> popped = new ArrayList<>();
        Deadline.await(
                () -> {
                    popped.addAll(pop());
                    return ids(popped).size() >= count;
                },
                () -> "popped only " + ids(popped));
        return popped;
    }

    void ack(PoppedMessage popped) {
        call(
                        RequestCode.ACK_MESSAGE,
                        AckMessageRequestHeader.of("P", "Orders", popped.receipt(), true))
                .release();
    }

    void expire(PoppedMessage popped) {
        putOff(popped, 0);
    }

    void putOff(PoppedMessage popped, long millis) {
        var header = ChangeInvisibleTimeRequestHeader.of("P", "Orders", popped.receipt(), millis);
        call(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, header).release();
    }

    /** Returns when it is the only message of the retry topic. */
    void fail(PoppedMessage popped) {
        expire(popped);
        Deadline.await(
                () ->
                        admin.growth()
                                .topic(address, RETRIES)
                                .filter(it -> it.messages() == 1)
                                .isPresent(),
                () -> "no retry");
    }

    static Set<String> ids(List<PoppedMessage> popped) {
        return popped.stream().map(it -> it.message().msgId()).collect(Collectors.toSet());
    }

    private RemotingCommand call(int code, CommandHeader header) {
        return admin.connections()
                .call(address, RemotingCommand.request(code, header), Deadline.LONG)
                .join();
    }
}
