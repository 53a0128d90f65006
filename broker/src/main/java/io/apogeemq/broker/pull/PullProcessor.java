package io.apogeemq.broker.pull;

import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.counters.BrokerStats;
import io.apogeemq.broker.flow.GroupPace;
import io.apogeemq.broker.flow.ReadQuotas;
import io.apogeemq.broker.group.GroupConfigs;
import io.apogeemq.broker.history.DeliveryNotes;
import io.apogeemq.broker.history.Note;
import io.apogeemq.broker.offset.ClientOffsets;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.offset.LogTruncation;
import io.apogeemq.broker.query.PresentHost;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.subscription.Sieve;
import io.apogeemq.common.concurrent.Workers;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.Retention;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.append.HostAddress;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.read.QueueRead;
import io.apogeemq.store.read.QueueRead.Later;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Delivers messages to consumers: PULL_MESSAGE (11) and LITE_PULL_MESSAGE (361).
 *
 * <p>The pull of a group that is paused or over its quota is held like a long poll, so that its
 * consumer neither spins nor backs off. Both are checked after the read, just before delivery.
 *
 * <p>Threads: runs on the io thread, unless the messages are so old that reading them may block on
 * the disk: those are read and answered on the cold-read executor. A waiting pull holds no thread.
 *
 * <p>Hot path: no copy of records above 16 KiB, no lock; memory does not depend on the numbers in
 * the request.
 */
public final class PullProcessor implements RequestProcessor, LongPollTable.Continuation {

    private static final long PUT_OFF_MILLIS = 100;

    /** For a pull that did not ask to wait. Tools give up after three seconds. */
    private static final Duration SHORT_HOLD = Duration.ofSeconds(2);

    /** Apache's pull consumers give up after ten seconds. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final MessageStore store;
    private final ConsumerOffsets offsets;
    private final ClientOffsets clients;
    private final LogTruncation truncation;
    private final BrokerStats stats;
    private final DeliveryNotes notes;
    private final PullChecks checks;
    private final UnorderedReads unordered;
    private final LongPollTable longPolls;
    private final PullDismissal dismissal;
    private final Workers coldRead;
    private final GroupConfigs groups;
    private final ReadQuotas quotas;
    private final LongAdder throttled = new LongAdder();
    private final BooleanSupplier slavesRead;
    private final StateJournal journal;
    private final boolean isSlave;
    private final HostAddress storeHost;
    private final Predicate<String> outlivesLog;
    private volatile boolean isRetired; // written by: role

    /** @param slavesRead whether slaves should serve consumers of old messages */
    PullProcessor(
            Core core,
            PullChecks checks,
            UnorderedReads unordered,
            LongPollTable longPolls,
            PullDismissal dismissal,
            ReadQuotas quotas,
            BooleanSupplier slavesRead) {
        this.store = core.host().store();
        this.offsets = core.offsets().committed();
        this.truncation = core.offsets().truncation();
        this.clients = core.offsets().clients();
        this.stats = core.stats().counters();
        this.notes = core.notes();
        this.checks = checks;
        this.unordered = unordered;
        this.longPolls = longPolls;
        this.dismissal = dismissal;
        this.coldRead = core.host().coldRead();
        this.groups = core.groups().configs();
        this.quotas = quotas;
        this.slavesRead = slavesRead;
        this.journal = core.state().journal();
        this.storeHost = core.host().identity().storeHost();
        this.isSlave = core.host().identity().brokerId() != PullReply.MASTER;
        this.outlivesLog =
                topic -> {
                    Duration ofLog =
                            RetentionKeys.read(core.host().live().values()).fileReservedTime();
                    return core.topics()
                            .configs()
                            .find(topic)
                            .filter(it -> Retention.isLongerThan(it, ofLog))
                            .isPresent();
                };
    }

    @Override
    public void process(RemotingCommand request, Reply reply) {
        if (dismissal.refuses(reply)) {
            return;
        }
        PullMessageRequestHeader header = PullMessageRequestHeader.read(request.fields());
        Pull pull;
        try {
            pull = checks.admit(request, header, quotas.paceOrNull(header.consumerGroup()), reply);
        } catch (PullRefused e) {
            reply.send(PullReply.refused(e));
            return;
        }
        if (isSlave && header.queueOffset() > store.maxOffset(header.topic(), header.queueId())) {
            putOff(pull); // the consumer has read further at the master
            return;
        }
        clients.onPull(header, reply.connection());
        checks.sieves().onPull(header, reply.connection());
        if (isRedirected(pull)) {
            return;
        }
        if (!checks.isPaused(header)) {
            read(pull, true);
        } else if (wantsToWait(pull)) {
            hold(pull, wait(pull), () -> !checks.isPaused(header));
        } else {
            refuseAsPaused(pull);
        }
    }

    private static void refuseAsPaused(Pull pull) {
        pull.reply().send(PullReply.refused(PullChecks.paused(pull.header())));
    }

    /** Answers that there is nothing new; after a pause, since clients ask again at once. */
    private void putOff(Pull pull) {
        QueueRead nothing = nothingNew(pull);
        pull.reply().markLongPolling();
        pull.reply()
                .connection()
                .ioThread()
                .schedule(
                        () -> pull.reply().send(PullReply.nothing(pull, nothing)),
                        PUT_OFF_MILLIS,
                        TimeUnit.MILLISECONDS);
    }

    private QueueRead nothingNew(Pull pull) {
        ReadRequest read = pull.read();
        long offset = read.queueOffset();
        return new ReadResult.NothingYet(
                Math.min(offset, store.minOffset(read.topic(), read.queueId())), offset);
    }

    /** Redirects a consumer after a reset by an administrator or a truncation of the log. */
    private boolean isRedirected(Pull pull) {
        String topic = pull.header().topic();
        int queueId = pull.header().queueId();
        long target = clients.resetTarget(pull.header(), pull.reply().connection());
        if (target == ConsumerOffsets.NO_OFFSET) {
            target = truncation.redirect(pull.header(), pull.reply().connection());
        } else {
            truncation.answered(topic, queueId, target, pull.reply().connection());
        }
        if (target == ConsumerOffsets.NO_OFFSET) {
            return false;
        }
        pull.reply()
                .send(
                        PullReply.reset(
                                pull,
                                target,
                                store.minOffset(topic, queueId),
                                store.maxOffset(topic, queueId)));
        return true;
    }

    private void read(Pull pull, boolean mayWait) {
        answer(pull, readStore(pull, false), mayWait, false);
    }

    private void await(Pull pull, Later later) {
        if (pull.reply().connection().isOpen()) {
            Reads.await(later, PATIENCE, coldRead, pull.reply(), new Postponed(pull));
        } else {
            abandon(pull);
        }
    }

    private QueueRead readStore(Pull pull, boolean mayBlock) {
        ReadRequest read = checks.withoutRepeats(pull);
        Connection reader = pull.reply().connection();
        long from = read.queueOffset();
        Sieve sieve = checks.sieves().ofPullOrNull(pull.header(), reader);
        if (sieve != null && pull.hasWaited()) {
            // Its queue may have another owner by now. If not, the consumer asks again at once.
            return nothingNew(pull);
        }
        QueueRead result =
                sieve == null
                        ? store.queues().readPastLoss(read, mayBlock)
                        : sieve.read(
                                checks.withoutRepeats(pull.with(from, sieve.filter())), mayBlock);
        checks.sieves().onRead(pull.header(), reader, from, result.behind(from));
        if (result instanceof QueueRead.Passed none) {
            offsets.recordPassed(
                    pull.header().consumerGroup(),
                    read.topic(),
                    read.queueId(),
                    read.queueOffset(),
                    none.nextOffset());
        }
        if (result instanceof QueueRead.Filtered none) {
            notes.add(
                    Note.Kind.PASSED_OVER,
                    pull.header().consumerGroup(),
                    read.topic(),
                    read.queueId(),
                    from,
                    none.nextOffset(),
                    pull.reply(),
                    pull.read().filter(),
                    0);
        }
        return result;
    }

    private void answer(Pull pull, QueueRead result, boolean mayWait, boolean mayBlock) {
        // Asked after the read: a takeover may have begun.
        if (store.hasUnconfirmedTail() || clients.mayBelongToAnotherLog()) {
            if (result instanceof ReadResult.Found found) {
                found.close();
            }
            putOff(pull);
        } else if (result instanceof Later later) {
            await(pull, later);
        } else if (result instanceof ReadResult.Found found) {
            boolean mayHaveChanged =
                    !journal.isLeading() || Rights.dependOnMessagesOf(pull.read().topic());
            if (mayBlock || (mayHaveChanged && !pull.reply().rights().user().isEmpty())) {
                deliverIfStillAllowed(pull, found, mayBlock);
            } else if (!withholds(pull, found)) {
                deliver(pull, found);
            }
        } else if (isSlave && (mayBeArchived(pull, result) || mayBeFetched(result))) {
            putOff(pull); // only the master may tell a consumer to skip
        } else if (result instanceof ReadResult.OutOfRange range) {
            long target = truncation.redirectBeyondEnd(pull.header(), range);
            pull.reply()
                    .send(
                            target == ConsumerOffsets.NO_OFFSET
                                    ? PullReply.nothing(pull, range)
                                    : PullReply.reset(
                                            pull, target, range.minOffset(), range.maxOffset()));
        } else if (!isAtEnd(pull, result)) {
            pull.reply().send(PullReply.nothing(pull, result));
        } else if (mayWait && wantsToWait(pull)) {
            park(pull, result, wait(pull));
        } else {
            stats.missed();
            pull.reply().send(PullReply.nothing(pull, result));
        }
    }

    /** After a read from the disk, or on a slave. Replaying the journal may block, so an io thread hands the pull over for that. */
    private void deliverIfStillAllowed(Pull pull, ReadResult.Found found, boolean mayBlock) {
        if (!mayBlock && journal.isBehind()) {
            found.close();
            await(pull, Later.ON_DISK);
            return;
        }
        try {
            if (mayBlock) {
                journal.catchUpFor(pull.reply().rights());
            }
        } catch (RuntimeException e) {
            found.close();
            throw e;
        }
        if (readmittedOrNull(pull) == null) {
            found.close();
        } else if (!withholds(pull, found)) {
            deliver(pull, found);
        }
    }

    /** Whether a pause or a quota keeps the messages back. If so, the pull is taken care of. */
    private boolean withholds(Pull pull, ReadResult.Found found) {
        if (checks.isPaused(pull.header())) {
            found.close();
            refuseAsPaused(pull);
            return true;
        }
        String group = pull.header().consumerGroup();
        GroupPace pace = quotas.paceOrNull(group);
        Connection connection = pull.reply().connection();
        long delayNanos =
                pace == null
                        ? 0
                        : pace.admit(pull.reply(), pull.read(), found.messages(), found.bytes());
        if (delayNanos == 0) {
            return false;
        }
        found.close();
        throttled.increment();
        if (pull.hasWaited() || !pull.reply().isWanted()) {
            // The consumer asks again at once, and finds its turn kept.
            var nothing = new ReadResult.NothingYet(found.minOffset(), found.maxOffset());
            pull.reply().send(PullReply.nothing(pull, nothing));
            return true;
        }
        Duration longest = wantsToWait(pull) ? wait(pull) : SHORT_HOLD;
        Duration time = Duration.ofNanos(Math.min(delayNanos, longest.toNanos()));
        // This may be a cold read.
        connection
                .ioThread()
                .execute(() -> hold(pull, time, () -> quotas.paceOrNull(group) != pace));
        return true;
    }

    private void hold(Pull pull, Duration longest, BooleanSupplier isReleased) {
        answerUnlessParked(pull, nothingNew(pull), longPolls.hold(pull, longest, this, isReleased));
    }

    private boolean mayBeArchived(Pull pull, QueueRead result) {
        return result instanceof ReadResult.OutOfRange range
                && pull.read().queueOffset() < range.minOffset()
                && outlivesLog.test(pull.read().topic());
    }

    /** A slave gets a lost end of its log back as soon as it follows its master. */
    private boolean mayBeFetched(QueueRead result) {
        return result instanceof QueueRead.Lost && store.repairs().isEndUnproven();
    }

    /** Whether the pull requests the next message of the queue. */
    private static boolean isAtEnd(Pull pull, QueueRead result) {
        return result instanceof ReadResult.NothingYet
                || result instanceof ReadResult.NoSuchQueue && pull.read().queueOffset() == 0;
    }

    private static boolean wantsToWait(Pull pull) {
        return pull.reply().isWanted()
                && PullSysFlag.has(pull.header().sysFlag(), PullSysFlag.SUSPEND)
                && pull.header().suspendTimeoutMillis() > 0;
    }

    private void deliver(Pull pull, ReadResult.Found found) {
        PullMessageRequestHeader header = pull.header();
        offsets.recordPull(
                header.consumerGroup(), header.topic(), header.queueId(), found.nextOffset());
        stats.delivered(header.consumerGroup(), header.topic(), found.messages(), found.bytes());
        if (!store.isCold(found.slices().get(0).physicalOffset())) {
            send(pull, found, PullReply.MASTER);
        } else {
            answerCold(pull, found);
        }
    }

    /** Old messages come from the disk here, so a slave may as well read them from its own. */
    private void answerCold(Pull pull, ReadResult.Found found) {
        stats.readCold();
        SubscriptionGroupConfig group =
                slavesRead.getAsBoolean() ? groups.findOrNull(pull.header().consumerGroup()) : null;
        long next = group == null ? PullReply.MASTER : group.whichBrokerWhenConsumeSlowly();
        send(pull, found, next);
    }

    private void send(Pull pull, ReadResult.Found found, long nextBrokerId) {
        String group = pull.header().consumerGroup();
        unordered.pulled(group, pull.header().topic(), pull.reply().connection(), found.slices());
        notes.addPull(group, pull.read(), found, pull.reply());
        pull.reply()
                .send(
                        PullReply.found(
                                pull,
                                pull.isOfApachesTool() ? atPresentHost(found) : found,
                                nextBrokerId));
    }

    private ReadResult.Found atPresentHost(ReadResult.Found found) {
        try (found) {
            byte[] records =
                    PresentHost.in(
                            found.slices().stream().map(MappedSlice::buffer).toList(), storeHost);
            var slice = MappedSlice.inMemory(records, found.slices().get(0).physicalOffset());
            return new ReadResult.Found(
                    List.of(slice),
                    found.nextOffset(),
                    found.minOffset(),
                    found.maxOffset(),
                    found.messages(),
                    records.length);
        }
    }

    private void park(Pull pull, QueueRead result, Duration longest) {
        answerUnlessParked(pull, result, longPolls.park(pull, longest, this));
    }

    private static void answerUnlessParked(
            Pull pull, QueueRead result, LongPollTable.ParkResult parked) {
        if (parked instanceof LongPollTable.Full full) {
            pull.reply().fail(ResponseCode.SYSTEM_BUSY, full.why());
        } else if (parked == LongPollTable.Result.CLOSED) {
            pull.reply().send(PullReply.nothing(pull, result));
        }
    }

    private Duration wait(Pull pull) {
        PullConfig config = checks.config();
        if (!config.longPolling()) {
            return config.shortPollTime();
        }
        long longest = config.maxWait().toMillis();
        return Duration.ofMillis(Math.min(pull.header().suspendTimeoutMillis(), longest));
    }

    @Override
    public boolean hasAnswer(Pull pull) {
        ReadRequest read = pull.read();
        return store.maxOffset(read.topic(), read.queueId()) > read.queueOffset()
                || clients.isResetDue(pull.header(), pull.reply().connection());
    }

    /** The role is over. Waits that end from now on leave the store alone, which may be closed. */
    void retire() {
        isRetired = true;
    }

    /** Goes on with a wait from the last role. The pull is checked again when that ends. */
    void adopt(Pull pull, Duration left) {
        ReadRequest read = pull.read();
        checks.noteReader(pull.header(), pull.reply());
        if (isRetired
                || read.queueOffset() != store.maxOffset(read.topic(), read.queueId())
                || longPolls.park(pull, left, this) != LongPollTable.Result.PARKED) {
            letAskAgain(pull);
        }
    }

    private static void letAskAgain(Pull pull) {
        pull.reply()
                .send(
                        PullReply.nothing(
                                pull, new ReadResult.NothingYet(0, pull.read().queueOffset())));
    }

    @Override
    public void resume(Pull waited, Duration left) {
        if (isRetired) {
            letAskAgain(waited);
            return;
        }
        Pull pull = readmittedOrNull(waited.afterWait());
        if (pull == null) {
            return;
        }
        try {
            if (left.isZero()) {
                read(pull, false);
            } else {
                readArrived(pull, left);
            }
        } catch (RuntimeException e) { // otherwise nobody would answer
            Reads.fail(pull.reply(), pull.read(), e);
        }
    }

    /** Every wait ends here, whatever it was for. Null if a rule now stops the pull, which is then answered. */
    private Pull readmittedOrNull(Pull waited) {
        try {
            Pull pull = checks.readmit(waited, quotas.paceOrNull(waited.header().consumerGroup()));
            if (dismissal.refuses(pull.reply()) || isRedirected(pull)) {
                return null;
            }
            if (!checks.isPaused(pull.header())) {
                return pull;
            }
            refuseAsPaused(pull);
        } catch (PullRefused e) {
            waited.reply().send(PullReply.refused(e));
        } catch (RuntimeException e) {
            Reads.fail(waited.reply(), waited.read(), e);
        }
        return null;
    }

    /** Only the properties tell whether the pull wants what woke it; if not, it waits on behind it. */
    private void readArrived(Pull pull, Duration left) {
        QueueRead result = readStore(pull, true); // what has just arrived is in memory
        if (result instanceof QueueRead.Passed none && none.nextOffset() == none.maxOffset()) {
            park(pull.with(none.nextOffset(), pull.read().filter()), result, left);
        } else {
            answer(pull, result, false, false);
        }
    }

    @Override
    public void abandon(Pull pull) {
        // Not sent, but completes the request.
        pull.reply().fail(ResponseCode.PULL_NOT_FOUND, "the connection is closed");
    }

    /** How often a quota has kept messages back. */
    long throttled() {
        return throttled.sum();
    }

    /** A pull of messages that can be read later. It is not at the end of its queue, so it does not park. */
    private final class Postponed implements Reads.Reader {
        private final Pull pull;

        Postponed(Pull pull) {
            this.pull = pull;
        }

        @Override
        public Object what() {
            return pull.read();
        }

        @Override
        public void readBlocking() {
            if (!pull.reply().connection().isOpen()) { // its wait may have been long
                abandon(pull);
                return;
            }
            if (coldRead.isClosed()) { // the next role would wait for thousands of reads
                pull.reply().send(PullReply.nothing(pull, askAgain(pull.read())));
                return;
            }
            Pull now = readmittedOrNull(pull);
            if (now != null) {
                answer(now, readStore(now, true), false, true);
            }
        }

        @Override
        public void readAgain() {
            resume(pull, Duration.ZERO);
        }

        @Override
        public void stillLater(Later later) {
            switch (later.cause()) {
                case FETCH -> Reads.failAsLate(pull.reply());
                case REPAIR, READER -> pull.reply().send(PullReply.nothing(pull, nothingNew(pull)));
                default -> pull.reply().send(PullReply.nothing(pull, askAgain(pull.read())));
            }
        }

        private QueueRead askAgain(ReadRequest read) {
            return new QueueRead.Filtered(
                    read.queueOffset(),
                    store.minOffset(read.topic(), read.queueId()),
                    store.maxOffset(read.topic(), read.queueId()));
        }
    }
}
