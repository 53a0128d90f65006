package io.apogeemq.broker.repair;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.RunsOn.REPLICATION;
import static io.apogeemq.remoting.code.RequestCode.READ_LOG;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.counters.StatsFeature;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.member.GroupMembers;
import io.apogeemq.broker.member.Marks;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.offset.OffsetFeature;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.protocol.admin.StatusKeys;
import io.apogeemq.remoting.protocol.replica.AttachReplicaRequestHeader;
import io.apogeemq.remoting.protocol.replica.SiteStatus;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.store.commitlog.DamageReports;
import io.apogeemq.store.repair.LogRepairs;
import io.apogeemq.store.repair.Repairer;
import io.apogeemq.store.replica.RecordMark;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Lends the log to members whose own is damaged, keeps damage from slaves, and shows the repairs of this one. */
public final class RepairFeature {

    private static final Duration LOOKUP_INTERVAL = Duration.ofSeconds(5);
    private static final Duration REMINDER_INTERVAL = Duration.ofHours(1);
    private static final int MAX_LISTED = 10;
    private static final long MASTER_ID = 0;

    private final BrokerIdentity identity;
    private final LogRepairs repairs;
    private final OtherMembers members;
    private final ConsumerOffsets offsets;

    public RepairFeature(
            FeatureHost host,
            OtherMembers members,
            LogLender lender,
            StatsFeature stats,
            OffsetFeature offsets) {
        this.identity = host.identity();
        this.repairs = host.store().repairs();
        this.members = members;
        this.offsets = offsets.committed();
        host.serve(READ_LOG, lender::readLog, Permission.SERVER, REPLICATION, ANY_ROLE);
        host.onStart(repairs::tryAgain);
        host.every(LOOKUP_INTERVAL, "members", () -> members.lookUp(host.client()), host.admin());
        host.every(
                LOOKUP_INTERVAL,
                "awaited-members",
                () -> members.keep(repairs.reports().awaitedMembers()));
        stats.addStatusRows(this::statusRows);
    }

    /**
     * Guards ATTACH_REPLICA and ATTACH_STANDBY. A slave that gets a damaged record attaches again before it accepts it, so it is enough to
     * verify the log where the slave's ends. That also keeps a slave from truncating a record that only it has intact.
     */
    public RequestProcessor repairingFirst(RequestProcessor attach) {
        return (request, reply) -> {
            var header = request.fields().as(AttachReplicaRequestHeader.class);
            GroupMembers.requireSameName(identity, header.clusterName(), header.brokerName());
            boolean isStandby = request.code() == RequestCode.ATTACH_STANDBY;
            // A master that fetches the end of its log can't wait: it would have to answer the
            // repair.
            if ((isStandby || header.brokerId() != MASTER_ID) && header.isAtEnd()) {
                boolean isNew = !members.knows(header.brokerAddr());
                if (isStandby) {
                    members.metAtOtherSite(header.brokerAddr());
                } else {
                    members.met(header.brokerAddr());
                }
                if (isNew || repairs.reports().awaitedMembers().contains(header.brokerAddr())) {
                    repairs.askNewCopy();
                }
                repairs.expectCopies();
                List<RecordMark> marks = Marks.read(request.body().nioBuffer());
                long last = marks.isEmpty() ? header.logEnd() : marks.get(0).physicalOffset();
                if (repairs.isRepairing(last, last)
                        || repairs.isRepairing(header.logEnd(), header.logEnd())) {
                    throw RequestRefused.busy(
                            "its log is damaged near offset '"
                                    + header.logEnd()
                                    + "' and is being repaired");
                }
            }
            attach.process(request, reply);
        };
    }

    /** Keeps a standby from being forgotten while it stays connected. */
    public void remember(FeatureHost host, Supplier<List<SiteStatus.Standby>> standbys) {
        host.every(
                REMINDER_INTERVAL,
                "standby-address",
                () -> standbys.get().forEach(it -> members.metAtOtherSite(it.address())),
                host.admin());
    }

    private Map<String, String> statusRows() {
        Repairer.Counts counts = repairs.counts();
        List<DamageReports.Lost> lost = repairs.reports().lost();
        List<DamageReports.Passed> passed = repairs.reports().passed();
        Map<String, String> rows = new HashMap<>();
        if (counts.repairs() > 0) {
            rows.put(StatusKeys.REPAIRED_LOG_BYTES, String.valueOf(counts.bytes()));
            rows.put(StatusKeys.REPAIRED_TIMESTAMP, String.valueOf(counts.lastMillis()));
            rows.put("apogee.repairMillis", String.valueOf(counts.lastTook().toMillis()));
        }
        if (!lost.isEmpty()) {
            rows.put(
                    StatusKeys.UNREPAIRED_LOG_BYTES, String.valueOf(repairs.reports().lostBytes()));
            rows.put(
                    StatusKeys.UNREPAIRED_LOG,
                    listed(lost, it -> it.from() + "-" + it.to() + " (" + it.why() + ")"));
        }
        if (!passed.isEmpty()) {
            rows.put(StatusKeys.SKIPPED_MESSAGES, listed(passed, it -> describe(it, true)));
        }
        List<DamageReports.Passed> held = repairs.reports().held();
        if (!held.isEmpty()) {
            rows.put(StatusKeys.AWAITED_MESSAGES, listed(held, it -> describe(it, false)));
            rows.put(
                    StatusKeys.AWAITED_MEMBERS,
                    listed(repairs.reports().awaitedMembers(), it -> it));
        }
        return rows;
    }

    /** With the groups that are past the message, or with those that are not. */
    private String describe(DamageReports.Passed message, boolean arePast) {
        Predicate<String> isPast =
                it ->
                        offsets.committed(it, message.topic(), message.queueId())
                                > message.queueOffset();
        List<String> groups =
                offsets.groupsOf(message.topic()).stream()
                        .filter(arePast ? isPast : isPast.negate())
                        .toList();
        return message.topic()
                + "/"
                + message.queueId()
                + "@"
                + message.queueOffset()
                + (groups.isEmpty() ? "" : " (" + listed(groups, it -> it) + ")");
    }

    private static <T> String listed(List<T> all, Function<T, String> text) {
        return all.stream().limit(MAX_LISTED).map(text).collect(Collectors.joining(", "))
                + (all.size() > MAX_LISTED ? ", ..." : "");
    }
}
