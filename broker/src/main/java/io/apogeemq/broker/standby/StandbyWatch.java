package io.apogeemq.broker.standby;

import io.apogeemq.broker.access.AccessDigest;
import io.apogeemq.broker.access.AccessFeature;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.replication.Follower;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import io.apogeemq.remoting.protocol.replica.SiteStatus;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.file.MappedSlice;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Knows how old the log of a standby is, and whether its users would get in after a promotion.
 *
 * <p>Threads: any that may wait for the disk; {@link #check} also waits for the network.
 */
final class StandbyWatch {
    /** The field of GET_SITE_STATUS that answers an {@link AccessDigest}. */
    static final String EQUAL_FIELD = "accessEqual";

    private static final long FRESH_MILLIS = Duration.ofSeconds(1).toMillis();

    private final FeatureHost host;
    private final Follower follower;
    private final ActiveSite active;
    private final AccessFeature access;
    private final Supplier<List<String>> otherProblems;
    private final BooleanSupplier isIncomplete;
    private final long beganMillis;
    private volatile boolean isAccessEqual = true; // written by: admin
    private volatile long masterEnd; // at the last check; written by: admin

    StandbyWatch(
            FeatureHost host,
            Follower follower,
            ActiveSite active,
            AccessFeature access,
            Supplier<List<String>> otherProblems,
            BooleanSupplier isIncomplete) {
        this.isIncomplete = isIncomplete;
        this.host = host;
        this.follower = follower;
        this.active = active;
        this.access = access;
        this.otherProblems = otherProblems;
        this.beganMillis = host.clock().millis();
    }

    /** Leaves a master that was replaced but still answers, and compares the ACL files. */
    void check() {
        Optional<String> master = follower.connectedMaster();
        if (master.isEmpty()) {
            return;
        }
        try {
            if (!isFresh()) {
                follower.followOnly(active.master());
            }
            ask(master.get());
        } catch (IOException | RequestRefused e) {
            // The follower reports a master that does not answer.
        }
    }

    /** The address of the master that this standby is connected to, if it still answers. */
    Optional<String> answeringMaster() {
        Optional<String> address = follower.connectedMaster();
        try {
            if (address.isPresent()) {
                ask(address.get());
            }
            return address;
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** The status of the other site's master. */
    SiteStatus ask(String address) throws IOException {
        AccessDigest digest = access.digest();
        Optional<CommandHeader> keyed = digest.keyed();
        Response answer = active.status(address, keyed.orElseGet(digest::plain));
        if (keyed.isPresent() && !answer.fields().has(EQUAL_FIELD)) {
            answer = active.status(address, digest.plain());
        }
        SiteStatus other = answer.bodyAs(SiteStatus.class);
        isAccessEqual = answer.fields().booleanOr(EQUAL_FIELD, true);
        masterEnd = other.logEnd();
        return other;
    }

    SiteStatus.Following status() {
        HaStatus link = follower.status();
        long complete = completeMillis();
        return new SiteStatus.Following(
                link.master().address(),
                link.master().isConnected(),
                link.state(),
                Math.max(0, Math.max(masterEnd, link.logEnd()) - link.master().logEnd()),
                complete,
                Math.max(0, host.clock().millis() - (complete > 0 ? complete : beganMillis)),
                problems());
    }

    private List<String> problems() {
        String files =
                isAccessEqual
                        ? ""
                        : "the ACL files or the switches of access control differ from those of the active site";
        String tables =
                isIncomplete.getAsBoolean()
                        ? "it is new or has started over, and may lack topics, offsets and users until it has caught up"
                        : "";
        return Stream.concat(
                        Stream.of(tables, access.lockedUsers(), files),
                        otherProblems.get().stream())
                .filter(it -> !it.isEmpty())
                .toList();
    }

    /** The log has all that the active site confirmed before this time. */
    long completeMillis() {
        return isFresh()
                ? follower.completeMillis()
                : Math.max(follower.completeMillis(), lastStoreTime());
    }

    private boolean isFresh() {
        return host.clock().millis() - follower.completeMillis() < FRESH_MILLIS;
    }

    /** Whatever is missing was confirmed no earlier, unless that time came from a clock that was ahead. */
    private long lastStoreTime() {
        MessageStore store = host.store();
        try (MappedSlice last =
                store.replicaLog()
                        .lastRecord(store.confirmed().value())
                        .flatMap(it -> store.record(it.physicalOffset()))
                        .orElse(null)) {
            long stored = last == null ? 0 : SourceRecord.of(last).storeTimestamp();
            return stored == 0
                            || stored > host.clock().millis()
                            || store.hasClockSteppedSince(last.physicalOffset())
                    ? 0
                    : stored;
        }
    }
}
