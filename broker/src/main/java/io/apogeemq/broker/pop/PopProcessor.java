package io.apogeemq.broker.pop;

import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.counters.BrokerStats;
import io.apogeemq.broker.flow.GroupPace;
import io.apogeemq.broker.group.GroupConfigs;
import io.apogeemq.broker.group.RetryRules;
import io.apogeemq.broker.history.DeliveryNotes;
import io.apogeemq.broker.offset.FirstOffsets;
import io.apogeemq.broker.offset.Progress;
import io.apogeemq.broker.pull.Reads;
import io.apogeemq.broker.pull.UnorderedReads;
import io.apogeemq.broker.subscription.Sieve;
import io.apogeemq.broker.subscription.Sieves;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.group.NewGroup;
import io.apogeemq.remoting.protocol.pop.PopMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.PopMessageResponseHeader;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.read.QueueRead.Later;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles POP_MESSAGE (200050): leases messages of any queue of a topic to whoever asks.
 *
 * <p>Nothing is written for a plain pop. An orderly one is answered when its leases are as safe as a message, so that
 * no other consumer gets the queue or the key after a crash. If the log takes nothing, it is answered without that record.
 *
 * <p>Threads: the io thread; a cold-read thread for old messages; the thread {@code pop} for orderly answers.
 */
final class PopProcessor implements RequestProcessor {
    private static final Logger log = LoggerFactory.getLogger(PopProcessor.class);

    /** How long a pop that does not wait goes on past messages that its filter does not want. */
    private static final long SEARCH_NANOS = Duration.ofMillis(500).toNanos();

    /** Also a pop that did not ask to wait gives a fetch this long. */
    private static final long FETCH_MILLIS = 2000;

    /** An answer ends with the message that reaches this size: the rest is better left to other consumers. */
    private static final int MAX_BYTES = 256 << 10;

    /** How long a message waits for a gateway that is asked whether it is still there. */
    private static final long TURN_MILLIS = 20;

    /** For an ordered pop whose client waits that long. */
    private static final Duration LONGEST_CONFIRMATION = Duration.ofSeconds(8);

    private static final String SILENT = "the sender of this pop has not answered";

    private final Poll.Parts parts;
    private final LeaseKeeper keeper;
    private final UnorderedReads unordered;
    private final GroupConfigs groups;
    private final RetryRules retries;
    private final AckPolicy acks;
    private final AckPolicy patientAcks;
    private final ReceiptAnswers receipts;
    private final BrokerStats stats;
    private final DeliveryNotes notes;
    private final FirstOffsets firsts;
    private final Progress progress;
    private final MessageStore store;
    private final Executor coldRead;
    private final String brokerName;
    private final LogThrottle failures;

    PopProcessor(
            Core core,
            Poll.Parts parts,
            LeaseKeeper keeper,
            ReceiptAnswers receipts,
            UnorderedReads unordered) {
        this.receipts = receipts;
        this.patientAcks = core.acks().within(LONGEST_CONFIRMATION);
        this.parts = parts;
        this.keeper = keeper;
        this.unordered = unordered;
        this.groups = core.groups().configs();
        this.retries = core.groups().retries();
        this.failures = new LogThrottle(Duration.ofSeconds(10), parts.clock());
        this.acks = core.acks().withinClientPatience();
        this.stats = core.stats().counters();
        this.notes = core.notes();
        this.firsts = core.offsets().firstOffsets();
        this.progress = core.progress();
        this.store = core.host().store();
        this.coldRead = core.host().coldRead();
        this.brokerName = core.host().identity().brokerName();
    }

    @Override
    public void process(RemotingCommand request, Reply reply) {
        var header =
                PopMessageRequestHeader.read(
                        request.fields(), parts.gate().readerOf(request, reply));
        if (header.order() && request.fields().booleanOr(NewGroup.ORDERLY, false)) {
            // Before the pop, whose offsets save the group.
            groups.findOrCreate(header.consumerGroup(), reply);
            groups.makeOrderlyIfNew(header.consumerGroup());
        }
        retries.noteLimit(
                header.consumerGroup(),
                request.fields().intOr(PopMessageRequestHeader.MAX_RETRIES, -1),
                true);
        start(header, parts.gate().choice(), request, reply);
    }

    void start(
            PopMessageRequestHeader header,
            QueueChoice choice,
            RemotingCommand request,
            Reply reply) {
        if (header.maxMsgNums() < 1 || header.maxMsgNums() > PopMessageRequestHeader.MAX_MESSAGES) {
            throw RequestRefused.invalid(
                    "maxMsgNums '"
                            + header.maxMsgNums()
                            + "' is not between 1 and "
                            + PopMessageRequestHeader.MAX_MESSAGES);
        }
        PopGate.requireInvisibleTime(header.invisibleTime(), 1);
        if (!reply.isWanted()) {
            throw RequestRefused.invalid("a one-way pop would lease messages to nobody");
        }
        Ask ask = parts.gate().ask(header);
        parts.gate().sieves().onPop(header, reply.connection());
        GatewayLink link = parts.gate().linkOrNull(header, request, reply.connection());
        new Pop(header, ask, choice, link, reply).run(false);
    }

    private final class Pop extends Poll implements Reads.Reader {
        private final PopMessageRequestHeader header;
        private final GatewayLink link; // null unless another server pops

        Pop(
                PopMessageRequestHeader header,
                Ask ask,
                QueueChoice choice,
                GatewayLink link,
                Reply reply) {
            super(PopProcessor.this.parts, ask, choice, header.pollTime(), reply);
            this.header = header;
            this.link = link;
        }

        @Override
        public boolean takesMessage() {
            return true;
        }

        @Override
        void look(PopTopic topic, TopicConfig config, boolean mayBlock) {
            if (keeper.isResigning()) { // it has waited here, and its client will ask again
                passOn();
                answerNothing("this broker is handing over the lead", false);
                return;
            }
            if (link != null && !mayBlock && link.isQuiet() && hasNews()) {
                askGateway();
                return;
            }
            long now = parts.clock().millis();
            Prefetcher prefetcher = parts.gate().prefetcherOrNull(ask, reply().connection());
            if (prefetcher != null && prefetcher.isOverloaded(now)) {
                passOn();
                await(PopGate.OVERLOADED, true, mayBlock);
                return;
            }
            var records =
                    new PoppedRecords(
                            new Leases.Grant(
                                    now,
                                    now + header.invisibleTime(),
                                    ask.order(),
                                    ask.attemptId(),
                                    header.hold() ? link : null,
                                    prefetcher,
                                    ask.isByKey() ? reply().connection().remoteText() : ""));
            GroupPace pace = parts.gate().paceOrNull(ask);
            int messages =
                    pace == null ? header.maxMsgNums() : pace.trimMessages(header.maxMsgNums());
            int bytes = Math.min(MAX_BYTES, parts.gate().config().maxBytes());
            int room = parts.gate().room(topic);
            var round =
                    new Round(
                            store,
                            ask,
                            records,
                            messages,
                            pace == null ? bytes : pace.trimBytes(bytes),
                            room,
                            mayBlock);
            round.noteIn(notes, reply());
            round.beginBy(firsts);
            round.passRepeatsBy(progress);
            topic.notePop(now, ask.order());
            Sieves sieves = parts.gate().sieves();
            try (Sieve sieve = sieves.ofPopOrNull(header, reply().connection())) {
                round.readThrough(sieve, sieves, header);
                choice.fill(round, topic, config, mayBlock);
            } catch (RuntimeException e) {
                round.failed(e); // what it has leased must still be sent
            }
            report(round.failureOrNull());
            if (records.messages() > 0) {
                requireRightsAgain(records);
                if (pace != null) {
                    pace.use(records.messages(), records.bytes());
                }
                if (prefetcher != null) {
                    prefetcher.popped(records.grant().deadline());
                }
                if (header.hold()) {
                    link.hold(header.invisibleTime());
                }
                deliver(records, round.rest(), mayBlock);
            } else if (round.hasPassedMessages()
                    && !round.hasSkippedCold()
                    && nanosLeft() > -SEARCH_NANOS) {
                reply().connection()
                        .ioThread()
                        .execute(() -> resume(Duration.ZERO)); // others get their turn first
            } else if (round.laterOrNull() != null) {
                awaitLater(round.laterOrNull());
            } else {
                await(room == 0 ? parts.gate().atLimit(topic) : null, room == 0, mayBlock);
            }
        }

        /** The messages must not wait for a slow answer, so the next pop gets its turn meanwhile. */
        private void askGateway() {
            if (link.isSilent()) {
                dismiss(SILENT);
                return;
            }
            long millis = link.isBeingAsked() ? 0 : TURN_MILLIS;
            Future<?> turn =
                    reply().connection()
                            .ioThread()
                            .schedule(this::passOn, millis, TimeUnit.MILLISECONDS);
            link.ask()
                    .thenRun(
                            () -> {
                                turn.cancel(false);
                                if (link.isSilent()) {
                                    dismiss(SILENT);
                                } else {
                                    resume(Duration.ZERO);
                                }
                            });
        }

        private void requireRightsAgain(PoppedRecords records) {
            if (Rights.dependOnMessagesOf(ask.topic())) {
                try {
                    reply().rights().requireConsuming(ask.group(), ask.topic());
                } catch (RequestRefused e) {
                    records.takeBack();
                    throw e;
                }
            }
        }

        /** An {@link MqException} was reported where it arose, and a refusal is no fault. */
        private void report(RuntimeException failure) {
            if (failure != null
                    && !(failure instanceof MqException || failure instanceof RequestRefused)
                    && failures.pass() != LogThrottle.SUPPRESSED) {
                log.error(
                        "a pop has left out a queue: run 'mqadmin storeVerify' group={} problem={}",
                        ask.group(),
                        failure.getMessage(),
                        failure);
            }
        }

        /** In short waits, between which it looks at the other queues. */
        private void awaitLater(Later later) {
            later.throwIfFailed();
            Later.Cause cause = later.cause();
            long overtime =
                    cause == Later.Cause.FETCH ? Math.max(0, FETCH_MILLIS - header.pollTime()) : 0;
            if (cause != Later.Cause.DISK
                    && nanosLeft() <= -TimeUnit.MILLISECONDS.toNanos(overtime)) {
                answerNothing(cause.why, false);
            } else {
                Reads.await(later, Duration.ofMillis(cause.pauseMillis), coldRead, reply(), this);
            }
        }

        @Override
        public Object what() {
            return ask;
        }

        @Override
        public void readBlocking() {
            run(true);
        }

        @Override
        public void readAgain() {
            resume(Duration.ZERO);
        }

        @Override
        public void stillLater(Later later) {
            readAgain();
        }

        private void deliver(PoppedRecords records, long rest, boolean mayBlock) {
            if (records.isCold(store)) {
                stats.readCold();
            }
            if (ask.isOrderly() || ask.isByKey()) {
                keeper.record(
                        records.queues(), isRecorded -> answerOrderly(records, rest, isRecorded));
            } else {
                records.noteAsUnordered(unordered, ask);
                reply().send(mayBlock ? foundIfStillAllowed(records, rest) : found(records, rest));
            }
        }

        private void answerOrderly(PoppedRecords records, long rest, boolean isRecorded) {
            if (!isRecorded) { // a full or failed disk must not stop consumers
                reply().send(
                                keeper.isServing()
                                        ? foundIfStillAllowed(records, rest)
                                        : takenBack(
                                                records, "this broker is no longer the master"));
                return;
            }
            var answers =
                    new AckPolicy.Answers() {
                        @Override
                        public RemotingCommand safe() {
                            receipts.noteWait(
                                    records.queues(),
                                    parts.clock().millis() - records.grant().popTime());
                            return foundIfStillAllowed(records, rest);
                        }

                        @Override
                        public RemotingCommand unsure(int responseCode, String reason) {
                            return foundIfStillAllowed(
                                    records,
                                    rest); // as a message is then, and as locks of queues are
                        }

                        @Override
                        public RemotingCommand inDoubt(int responseCode, String reason) {
                            return takenBack(records, "its record may be lost already");
                        }
                    };
            // Most of the invisible time must be left to the consumer.
            long patience =
                    Math.min(
                            TimeUnit.NANOSECONDS.toMillis(nanosLeft()), header.invisibleTime() / 4);
            if (patience > AckPolicy.CLIENT_PATIENCE.toMillis()
                    && acks.replicas().hasSuccessors()) {
                patientAcks.acknowledge(
                        store.offsets().max(), true, (int) patience, reply(), answers);
            } else {
                acks.acknowledge(store.offsets().max(), true, reply(), answers);
            }
        }

        /** After a wait for the disk or the slaves, with the messages leased already. */
        private RemotingCommand foundIfStillAllowed(PoppedRecords records, long rest) {
            try {
                readmit();
            } catch (RequestRefused e) {
                records.takeBack();
                return Reply.responseTo(e);
            } catch (
                    MqException
                            e) { // the group was deleted, and its user has no room for a new one
                records.takeBack();
                return RemotingCommand.response(ResponseCode.SYSTEM_BUSY, e.getMessage());
            }
            if (parts.gate().isPaused(ask)) {
                records.takeBack();
                return RemotingCommand.response(
                        ResponseCode.POLLING_TIMEOUT,
                        PopGate.PAUSED.why(),
                        PopMessageResponseHeader.NOTHING);
            }
            return found(records, rest);
        }

        private RemotingCommand found(PoppedRecords records, long rest) {
            if (!reply().connection().isOpen()) {
                return takenBack(records, "the connection is closed");
            }
            stats.delivered(ask.group(), ask.topic(), records.messages(), records.bytes());
            records.noteAsFetched(notes, ask.group(), reply());
            return choice.answer(records, brokerName, rest);
        }

        private RemotingCommand takenBack(PoppedRecords records, String why) {
            records.takeBack();
            return RemotingCommand.response(
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    "nothing was popped, since the order must be recorded first: " + why);
        }

        @Override
        void answerNothing(String why, boolean isFull) {
            stats.missed();
            reply().send(
                            RemotingCommand.response(
                                    isFull
                                            ? ResponseCode.POLLING_FULL
                                            : ResponseCode.POLLING_TIMEOUT,
                                    why,
                                    PopMessageResponseHeader.NOTHING));
        }
    }
}
