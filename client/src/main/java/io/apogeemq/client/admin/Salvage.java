package io.apogeemq.client.admin;

import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.protocol.namesrv.ClusterInfo;
import io.apogeemq.remoting.protocol.salvage.LogPositionHeader;
import io.apogeemq.remoting.protocol.salvage.LossRangeHeader;
import io.apogeemq.remoting.protocol.salvage.PageHeader;
import io.apogeemq.remoting.protocol.salvage.SalvageList;
import io.apogeemq.remoting.protocol.salvage.SalvageOutcome;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The requests by which {@code mqadmin salvage} copies lost messages to their master. {@link RequestCode} describes
 * them. Threads and errors: see {@link AdminClient}.
 */
public final class Salvage {
    /** A broker may read a whole log file for its answer. */
    private static final Duration DISK_TIMEOUT = Duration.ofSeconds(30);

    private final AdminCalls calls;
    private final AdminCalls slowCalls;

    /** Records or their keys, from a range of a log. */
    public record Page(PageHeader range, ByteBuffer bytes) {}

    /** @param remark why a message was refused, or why the copies are not confirmed; usually empty */
    public record Receipt(List<SalvageOutcome> outcomes, String remark) {}

    Salvage(AdminCalls calls) {
        this.calls = calls;
        this.slowCalls = calls.withTimeout(DISK_TIMEOUT);
    }

    /** The brokers of a cluster that one NameServer knows, such as one of the other site. */
    public List<BrokerNode> brokersAt(String nameServer, String clusterName) {
        ClusterInfo info =
                calls.ask("the list of brokers", nameServer, RequestCode.GET_BROKER_CLUSTER_INFO)
                        .as(ClusterInfo::fromJson);
        return info.clusterAddrTable().containsKey(clusterName)
                ? Cluster.members(info, clusterName)
                : List.of();
    }

    /** What a member has of lost messages. */
    public SalvageList list(String member) {
        return slowCalls
                .ask("the list of lost messages", member, RequestCode.LIST_SALVAGE)
                .as(SalvageList.class);
    }

    /** The first records of a range. */
    public Page read(String member, LossRangeHeader range) {
        return page(
                slowCalls.ask(
                        "the request for the lost messages",
                        member,
                        RequestCode.READ_SALVAGE,
                        range));
    }

    /** The keys of the next messages in a master's log. */
    public Page scan(String master, LogPositionHeader known) {
        return page(
                slowCalls.ask(
                        "the request for the ids of the messages",
                        master,
                        RequestCode.SCAN_MESSAGE_KEYS,
                        known));
    }

    /** Appends copies of the records that the master has not got since a position. */
    public Receipt append(String master, LogPositionHeader known, byte[] records) {
        Answer answer =
                slowCalls.ask(
                        "the request for the copies",
                        master,
                        RequestCode.APPEND_SALVAGED,
                        known,
                        records);
        List<SalvageOutcome> outcomes = new ArrayList<>();
        for (byte ordinal : answer.body()) {
            outcomes.add(SalvageOutcome.values()[ordinal]);
        }
        return new Receipt(outcomes, answer.remark());
    }

    /** Lets a slave move its tail to {@code truncated/}, and follow its master. */
    public void truncate(String member, LossRangeHeader tail) {
        calls.ask("the truncation of the log", member, RequestCode.TRUNCATE_SALVAGED, tail);
    }

    /** Ends a member's reports of what was salvaged. */
    public void end(String member, LossRangeHeader salvaged) {
        calls.ask("the end of the loss", member, RequestCode.END_SALVAGE, salvaged);
    }

    private static Page page(Answer answer) {
        return new Page(answer.fields().as(PageHeader.class), ByteBuffer.wrap(answer.body()));
    }
}
