package io.apogeemq.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.PeerRequests;
import io.apogeemq.remoting.protocol.pop.AckMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.ChangeInvisibleTimeRequestHeader;
import io.apogeemq.remoting.protocol.pop.PopMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import io.apogeemq.remoting.protocol.pop.Receipt;
import io.apogeemq.remoting.protocol.pop.RequestMode;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.apogeemq.remoting.protocol.retry.ConsumerSendMsgBackRequestHeader;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A user needs Sub on the group and on the popped topic, whatever topic its receipts name. */
@Live
class PopRightsTest {
    @TempDir Path home;

    private GuardedBroker broker;

    @Test
    void receiptsAndWaitingPopsNeedTheRightsOfThePop() {
        try (GuardedBroker started = new GuardedBroker(home)) {
            broker = started;
            broker.done("updateTopic -b " + broker.address() + " -t orders -r 1 -w 1");
            broker.done("sendMessage -t orders -p hello");
            try (AdminClient worker = user("worker", "Group:G,Topic:orders");
                    AdminClient ofGroup = user("ofGroup", "Group:G");
                    AdminClient ofTopic = user("ofTopic", "Group:H,Topic:orders")) {
                PoppedMessage first = pop(worker);
                assertEquals(ResponseCode.SUCCESS, code(worker, fail(first.receipt())));
                PoppedMessage retry = pop(worker);
                assertEquals(TopicMark.RETRY_V1, retry.receipt().mark());

                for (AdminClient stranger : List.of(ofGroup, ofTopic)) {
                    byte[] batch =
                            PeerRequests.batchAck("G", "orders", List.of(retry.receipt())).toJson();
                    for (RemotingCommand request :
                            List.of(
                                    popRequest(),
                                    ack(retry.receipt()),
                                    fail(retry.receipt()),
                                    RemotingCommand.request(
                                            RequestCode.BATCH_ACK_MESSAGE,
                                            CommandHeader.EMPTY,
                                            batch),
                                    giveUp(retry))) {
                        assertEquals(ResponseCode.NO_PERMISSION, code(stranger, request));
                    }
                }
                byte[] mode = new RequestMode("orders", "G", RequestMode.Mode.POP, 0).toJson();
                assertEquals(
                        ResponseCode.NO_PERMISSION,
                        code(
                                worker,
                                RemotingCommand.request(
                                        RequestCode.SET_MESSAGE_REQUEST_MODE,
                                        CommandHeader.EMPTY,
                                        mode)));
                assertEquals(ResponseCode.SUCCESS, code(worker, giveUp(retry)));
                assertEquals(ResponseCode.SUCCESS, code(worker, ack(retry.receipt())));

                var waiting =
                        worker.connections().call(broker.address(), popRequest(), Deadline.LONG);
                broker.done("deleteAcl -b " + broker.address() + " -s User:worker");
                broker.done("sendMessage -t orders -p secret");
                assertEquals(ResponseCode.NO_PERMISSION, code(waiting.join()));
            }
        }
    }

    private AdminClient user(String name, String resources) {
        broker.done("createUser -b " + broker.address() + " -u " + name + " -p hush-" + name);
        broker.done(
                "createAcl -b "
                        + broker.address()
                        + " -s User:"
                        + name
                        + " -r "
                        + resources
                        + " -a Sub -d Allow");
        return AdminClient.connect(broker.nameServer(), new Credentials(name, "hush-" + name));
    }

    private PoppedMessage pop(AdminClient user) {
        RemotingCommand answer =
                user.connections().call(broker.address(), popRequest(), Deadline.LONG).join();
        try {
            assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
            return PoppedMessage.allOf(answer, "broker-a").get(0);
        } finally {
            answer.release();
        }
    }

    private int code(AdminClient user, RemotingCommand request) {
        return code(user.connections().call(broker.address(), request, Deadline.LONG).join());
    }

    private static int code(RemotingCommand answer) {
        answer.release();
        return answer.code();
    }

    private static RemotingCommand popRequest() {
        return RemotingCommand.request(
                RequestCode.POP_MESSAGE,
                new PopMessageRequestHeader(
                        "G", "orders", -1, 1, 3_600_000, 60_000, 0, 0, "", "", false, "", false));
    }

    private static RemotingCommand ack(Receipt receipt) {
        return RemotingCommand.request(
                RequestCode.ACK_MESSAGE, AckMessageRequestHeader.of("G", "orders", receipt, true));
    }

    private static RemotingCommand fail(Receipt receipt) {
        return RemotingCommand.request(
                RequestCode.CHANGE_MESSAGE_INVISIBLETIME,
                ChangeInvisibleTimeRequestHeader.of("G", "orders", receipt, 0));
    }

    private static RemotingCommand giveUp(PoppedMessage popped) {
        return RemotingCommand.request(
                RequestCode.CONSUMER_SEND_MSG_BACK,
                new ConsumerSendMsgBackRequestHeader(
                        popped.message().physicalOffset(), "G", -1, "", "", false, -1));
    }
}
