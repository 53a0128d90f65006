package io.apogeemq.broker.copyjob.redrive;

import static io.apogeemq.common.access.Action.GET;
import static io.apogeemq.common.access.Action.SUB;
import static io.apogeemq.common.access.Action.UPDATE;
import static io.apogeemq.remoting.code.RequestRefused.invalid;

import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.broker.group.GroupConfigs;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.redrive.RedriveList;
import io.apogeemq.remoting.protocol.redrive.RedriveOrder;
import io.apogeemq.remoting.protocol.redrive.RedriveRequestHeader;
import io.apogeemq.remoting.protocol.redrive.RedriveStatus;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.LogProgress;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * REDRIVE_DEAD_LETTERS (30002): starts, stops or reports redrives of a group.
 *
 * <p>Threads: the admin executor.
 */
public final class RedriveProcessor {
    static final Permission PERMISSION =
            Permission.group("group", SUB, GET)
                    .except(
                            "to start or stop",
                            request ->
                                    !request.fields()
                                            .as(RedriveRequestHeader.class)
                                            .action()
                                            .equals(RedriveRequestHeader.STATUS),
                            Permission.changing(
                                    "Update on the group; for a target other than its retry topic, Sub on its dead letters and Pub on the target; for the original topics, super user; to fetch from another broker, Update on the cluster",
                                    RedriveProcessor::requireRights));

    private static final Logger log = LoggerFactory.getLogger(RedriveProcessor.class);
    private static final int MAX_RATE = 100_000;
    private static final int MAX_ORDER_BYTES = 64 << 10; // many are kept in memory

    private final Redrives redrives;
    private final LogProgress store;
    private final AckPolicy ackPolicy;
    private final GroupConfigs groups;

    public RedriveProcessor(
            Redrives redrives, LogProgress store, AckPolicy ackPolicy, GroupConfigs groups) {
        this.groups = groups;
        this.redrives = redrives;
        this.store = store;
        this.ackPolicy = ackPolicy;
    }

    /** Handles the request. */
    public void redrive(RemotingCommand request, Reply reply) {
        var header = request.fields().as(RedriveRequestHeader.class);
        String group = header.group();
        switch (header.action()) {
            case RedriveRequestHeader.START,
                    RedriveRequestHeader.FETCH,
                    RedriveRequestHeader.START_OPEN ->
                    acknowledge(start(order(request), reply), reply);
            case RedriveRequestHeader.STATUS -> answer(reply, redrives.of(group));
            case RedriveRequestHeader.STOP -> {
                redrives.stop(group);
                answer(reply, redrives.of(group));
            }
            default ->
                    throw invalid(
                            "action '"
                                    + header.action()
                                    + "' must be start, start-open, fetch, status or stop");
        }
    }

    private static RedriveOrder order(RemotingCommand request) {
        byte[] body = request.bodyBytes();
        if (body.length > MAX_ORDER_BYTES) {
            throw invalid(
                    "the order has "
                            + body.length
                            + " bytes, more than "
                            + MAX_ORDER_BYTES
                            + ": name fewer messages at once");
        }
        return WireJson.read(body, RedriveOrder.class);
    }

    private RedriveStatus start(RedriveOrder order, Reply reply) {
        if (order.messagesPerSecond() < 1 || order.messagesPerSecond() > MAX_RATE) {
            throw invalid(
                    "messagesPerSecond '"
                            + order.messagesPerSecond()
                            + "' must be from 1 to "
                            + MAX_RATE);
        }
        if (order.fetches() && (order.filter().originTopic().isEmpty() || order.sourceEnd() < 0)) {
            throw invalid("a fetch needs an origin topic, and a sourceEnd of at least 0");
        }
        if (order.target().equals(GroupName.retryTopic(order.group()))
                && !groups.liteParentOf(order.group()).isEmpty()) {
            throw invalid(
                    "group '"
                            + order.group()
                            + "' reads lite topics, and has no retry topic: redrive with --toOrigin");
        }
        String peer = reply.connection().remoteAddress().getAddress().getHostAddress();
        RedriveStatus started = redrives.start(order, peer, reply.rights());
        log.info(
                "redrive started id={} group={} target={} dryRun={} peer={}",
                started.id(),
                order.group(),
                order.target(),
                order.dryRun(),
                peer);
        return started;
    }

    /** A redrive continues after a crash only if the record of its start is safe. */
    private void acknowledge(RedriveStatus started, Reply reply) {
        byte[] body = new RedriveList(List.of(started)).toJson();
        ackPolicy.acknowledge(
                store.offsets().max(),
                !started.order().dryRun(),
                reply,
                AckPolicy.Answers.plain(
                        remark ->
                                RemotingCommand.response(
                                        ResponseCode.SUCCESS, remark, null, body)));
    }

    private static void answer(Reply reply, List<RedriveStatus> statuses) {
        reply.succeedWith(new RedriveList(statuses));
    }

    /** A start takes its group from the body. Dead letters may name any topic as their origin. */
    private static void requireRights(RemotingCommand request, Rights rights) {
        var header = request.fields().as(RedriveRequestHeader.class);
        if (!List.of(
                        RedriveRequestHeader.START,
                        RedriveRequestHeader.FETCH,
                        RedriveRequestHeader.START_OPEN)
                .contains(header.action())) {
            rights.requireGroup(header.group(), List.of(UPDATE));
            return;
        }
        RedriveOrder order = order(request);
        rights.noteDryRun(order.dryRun());
        rights.note("filter", WireJson.text(order.filter()));
        rights.note("target", order.target());
        rights.requireGroup(order.group(), List.of(UPDATE));
        if (order.fetches()) {
            rights.requireCluster(List.of(UPDATE)); // as for any job that reads another broker
        }
        if (order.target().isEmpty()) {
            rights.requireSuperUser();
        } else if (!order.target().equals(GroupName.retryTopic(order.group()))) {
            rights.requireTopic(GroupName.deadLetterTopic(order.group()), Rights.SUB);
            rights.requireTopic(order.target(), Rights.PUB);
        }
    }
}
