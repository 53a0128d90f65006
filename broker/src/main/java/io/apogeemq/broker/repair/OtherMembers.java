package io.apogeemq.broker.repair;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.failover.LogEpochs;
import io.apogeemq.broker.failover.Master;
import io.apogeemq.broker.member.BrokerCalls;
import io.apogeemq.broker.member.GroupMembers;
import io.apogeemq.broker.member.MembersFile;
import io.apogeemq.common.io.AtomicFile;
import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.replica.ReadLogResponseHeader;
import io.apogeemq.remoting.protocol.replica.SiteStatus;
import io.apogeemq.store.repair.LogCopies;
import io.apogeemq.store.repair.LogCopy;
import io.apogeemq.store.replica.EpochFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The other members of this broker name, as copies of its log: those that the name servers know or have known, the
 * master that it follows, the slaves that have followed it, and the master of the other site.
 * It outlives the roles of its broker.
 *
 * <p>Threads: any.
 */
public final class OtherMembers implements LogCopies {

    private static final Logger log = LoggerFactory.getLogger(OtherMembers.class);

    /** The other site may have failed over, but each silent address delays the start. */
    private static final int ASKED_STANDBYS = 3;

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** The broker as it was started. */
    public record Config(
            BrokerIdentity identity,
            List<String> nameServers,
            Path configDir,
            int fileBytes,
            boolean isSynchronous,
            boolean isElected) {}

    /**
     * What can change while the broker runs.
     *
     * @param holdsConsumers see {@link LogCopies#holdsConsumers}
     * @param master the one that a slave follows
     */
    public record Current(
            List<String> nameServers,
            Duration patience,
            boolean holdsConsumers,
            Optional<String> master) {}

    private final Config config;
    private final Machine machine;
    private final BooleanSupplier isReplicated;
    private final LongSupplier confirmedOffset;
    private final MembersFile ofThisSite;
    private final MembersFile ofOtherSite;
    private volatile Supplier<List<String>> starting = List::of;
    private volatile boolean hasMetOne;
    private volatile Supplier<Current> current;
    private volatile Optional<LogEpochs> epochs = Optional.empty();

    public OtherMembers(
            Config config,
            DurableFiles files,
            Machine machine,
            BooleanSupplier isReplicated,
            LongSupplier confirmedOffset) {
        this.config = config;
        this.machine = machine;
        Function<String, AtomicFile> file =
                it -> new AtomicFile(files, config.configDir().resolve(it));
        this.ofThisSite = new MembersFile(file.apply("members"), machine.clock(), true);
        this.ofOtherSite = new MembersFile(file.apply("membersOfOtherSite"), machine.clock(), true);
        this.isReplicated = isReplicated;
        this.confirmedOffset = confirmedOffset;
        this.current =
                () -> new Current(config.nameServers(), Duration.ZERO, false, Optional.empty());
    }

    public void use(Supplier<Current> settings) {
        current = settings;
    }

    /**
     * For a broker with a controller.
     *
     * @param atController members that no name server knows, because they are starting; may wait for the network
     */
    public void use(LogEpochs ofLog, Supplier<List<String>> atController) {
        epochs = Optional.of(ofLog);
        starting = atController;
    }

    /** A member that stops is waited for, although the name servers forget it at once. May wait for the disk. */
    public void met(String address) {
        hasMetOne = true;
        ofThisSite.with(List.of(address));
    }

    /** The same for the standby of this site, or the master that this standby follows. */
    public void metAtOtherSite(String address) {
        hasMetOne = true;
        ofOtherSite.with(List.of(address));
    }

    /** These members are not forgotten, however long they stay away. */
    void keep(List<String> awaited) {
        ofThisSite.keep(awaited);
        ofOtherSite.keep(awaited);
    }

    /** The other site meets only the master of this one, and learns of these from it. */
    List<String> atThisSite() {
        return ofThisSite.with(List.of());
    }

    /** The other members at this site, each with the time since it was seen. May wait for the disk. */
    public Map<String, Duration> unseenFor() {
        Map<String, Duration> others = ofThisSite.unseenFor();
        others.remove(config.identity().address());
        return others;
    }

    /** The members that may have led before this one; none without elections. Does not wait. */
    public List<String> electable() {
        return config.isElected() ? ofThisSite.last() : List.of();
    }

    boolean knows(String address) {
        return ofThisSite.with(List.of()).contains(address)
                || ofOtherSite.with(List.of()).contains(address);
    }

    /** The master of the other site, if it answers and has not been promoted. */
    public Optional<LogCopy> runningStandby(Caller client) {
        var calls = new BrokerCalls(client, TIMEOUT, machine.clock());
        return ofOtherSite.with(List.of()).stream()
                .limit(ASKED_STANDBYS)
                .filter(it -> isStandby(it, calls))
                .findFirst()
                .map(it -> copyAt(it, calls, false));
    }

    private static boolean isStandby(String address, BrokerCalls calls) {
        try {
            return WireJson.read(calls.body(address, RequestCode.GET_SITE_STATUS), SiteStatus.class)
                    .isStandby();
        } catch (IOException | RuntimeException e) { // another process may answer anything
            log.warn(
                    "the standby can't be asked for the end of the log standby={} why={}",
                    address,
                    e.getMessage());
            return false;
        }
    }

    /** Notes the members that are registered: slaves don't meet each other. */
    void lookUp(Caller client) {
        if (isReplicated.getAsBoolean() || config.isElected()) {
            ofThisSite.with(registered(client));
        }
    }

    private List<String> registered(Caller client) {
        GroupMembers.Known known =
                new GroupMembers(
                                config.identity(),
                                current.get().nameServers(),
                                client,
                                machine.clock())
                        .ask();
        return Stream.concat(known.master().map(Master::address).stream(), known.slaves().stream())
                .toList();
    }

    @Override
    public boolean mayExist() {
        return isReplicated.getAsBoolean()
                || config.isElected()
                || config.isSynchronous()
                || hasMetOne;
    }

    @Override
    public Duration patience() {
        return current.get().patience();
    }

    @Override
    public boolean holdsConsumers() {
        return current.get().holdsConsumers();
    }

    @Override
    public Session open() {
        Caller client = machine.client();
        List<String> registered = registered(client);
        Set<String> near = new LinkedHashSet<>(starting.get());
        near.addAll(ofThisSite.with(registered));
        Set<String> addresses = new LinkedHashSet<>(registered);
        current.get().master().ifPresent(addresses::add);
        addresses.addAll(near);
        addresses.addAll(ofOtherSite.with(List.of()));
        addresses.remove(config.identity().address());
        var calls = new BrokerCalls(client, TIMEOUT, machine.clock());
        return new Session(
                addresses.stream().map(it -> copyAt(it, calls, near.contains(it))).toList(),
                client::close);
    }

    /** The other site has its own epochs, and may have confirmed what a forced switch has given up. */
    private LogCopy copyAt(String address, BrokerCalls calls, boolean isOfThisSite) {
        return new MemberCopy(
                config.identity(),
                address,
                calls,
                config.fileBytes(),
                isOfThisSite ? Optional.of(this::historyAt) : Optional.empty());
    }

    /** What this broker knows of the epoch in which the log at an offset was written. */
    ReadLogResponseHeader historyAt(long physicalOffset) {
        EpochFile.Epoch found = new EpochFile.Epoch(0, 0);
        long end = confirmedOffset.getAsLong();
        for (EpochFile.Epoch epoch : epochs.map(LogEpochs::all).orElse(List.of())) {
            if (epoch.startOffset() <= physicalOffset) {
                found = epoch;
            } else {
                end = Math.min(end, epoch.startOffset());
            }
        }
        return new ReadLogResponseHeader(found.number(), found.startOffset(), end);
    }
}
