package io.apogeemq.namesrv.controller.raft;

import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How Ratis is set up for a small state that seldom changes. */
final class RatisSettings {
    private static final Logger log = LoggerFactory.getLogger(RatisSettings.class);
    private static final TimeDuration ELECTION_MIN = millis(ElectionTimeout.SHORTEST_MILLIS);
    private static final TimeDuration ELECTION_MAX = millis(2 * ElectionTimeout.SHORTEST_MILLIS);

    /**
     * A leader that has lost its majority does not stand for this long, though it may be the only one that can win.
     * Ratis also steps down after a pause of this length, so it can't be much shorter.
     */
    private static final TimeDuration STEP_DOWN_WAIT = millis(3_000);

    private static final TimeDuration NEVER = TimeDuration.valueOf(36_500, TimeUnit.DAYS);
    private static final TimeDuration NEW_MEMBER_SILENCE =
            TimeDuration.valueOf(3, TimeUnit.SECONDS);
    private static final long ENTRIES_PER_SNAPSHOT = 10_000;
    private static final SizeInBytes MAX_MESSAGE = SizeInBytes.valueOf("1MB");
    private static final SizeInBytes WRITE_BUFFER = SizeInBytes.valueOf("2MB"); // holds a message
    private static final SizeInBytes SEGMENT = SizeInBytes.valueOf("4MB");
    private static final SizeInBytes PREALLOCATED = SizeInBytes.valueOf("64KB");

    private static final String FIXED_TIMEOUT =
            "the election timeout can't adapt, so busy controllers may find no leader; start Java 26 or later"
                    + " with --enable-final-field-mutation=ALL-UNNAMED, as our scripts do";

    private RatisSettings() {}

    static RaftProperties of(Path directory) {
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, new RaftLink.Type());
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, ELECTION_MIN);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, ELECTION_MAX);
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SEGMENT);
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, PREALLOCATED);
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, WRITE_BUFFER);
        RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, MAX_MESSAGE);
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(properties, MAX_MESSAGE);
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, ENTRIES_PER_SNAPSHOT);
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, 2);
        RaftServerConfigKeys.setStagingTimeout(properties, NEW_MEMBER_SILENCE);
        // One controller becomes three in one step, since a group of two stops when either fails.
        RaftServerConfigKeys.LeaderElection.setMemberMajorityAdd(properties, true);
        // By default Ratis closes itself after a pause of a minute. Raft is safe after any pause.
        RaftServerConfigKeys.setCloseThreshold(properties, NEVER);
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, STEP_DOWN_WAIT);
        return properties;
    }

    /**
     * Lets Ratis ask for its election timeout each time. Call it before the start. The reflection can go once Ratis has
     * a way to change the timeouts of a running member.
     *
     * @return why that has failed; empty if it has not
     */
    static String useTimeout(RaftServer.Division self, LongSupplier electionMillis) {
        try {
            field(self, "divisionProperties")
                    .set(
                            self,
                            new ChangingTimeouts(
                                    self.properties(), self.getInfo(), electionMillis));
            ((AtomicBoolean) field(self, "firstElectionSinceStartup").get(self)).set(false);
            return "";
        } catch (ReflectiveOperationException | RuntimeException e) {
            log.warn(FIXED_TIMEOUT, e);
            return FIXED_TIMEOUT + ": " + e;
        }
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private static TimeDuration millis(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }

    private static final class ChangingTimeouts implements DivisionProperties {
        private final DivisionProperties fixed;
        private final DivisionInfo info;
        private final LongSupplier electionMillis;

        /** Ratis reads the minimum and then the maximum, and its thread dies if the second is less. */
        private final ThreadLocal<Long> lastMinimum = ThreadLocal.withInitial(() -> 0L);

        ChangingTimeouts(DivisionProperties fixed, DivisionInfo info, LongSupplier electionMillis) {
            this.fixed = fixed;
            this.info = info;
            this.electionMillis = electionMillis;
        }

        /** A leader derives the pace of its heartbeats from it, and leases wait for those. */
        @Override
        public TimeDuration minRpcTimeout() {
            long minimum =
                    info.isLeader() ? ElectionTimeout.SHORTEST_MILLIS : electionMillis.getAsLong();
            lastMinimum.set(minimum);
            return millis(minimum);
        }

        @Override
        public TimeDuration maxRpcTimeout() {
            return millis(Math.max(2 * electionMillis.getAsLong(), lastMinimum.get()));
        }

        @Override
        public TimeDuration rpcSleepTime() {
            return fixed.rpcSleepTime();
        }

        @Override
        public TimeDuration rpcSlownessTimeout() {
            return fixed.rpcSlownessTimeout();
        }
    }
}
