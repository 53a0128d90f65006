package io.apogeemq.broker.transaction;

import io.apogeemq.broker.delay.TimedWork;
import io.apogeemq.broker.redelivery.Copy;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.budget.Account;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.QueueCursor.Step;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.retention.LogHolds;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks after open transactions, in rounds: asks their producers how they ended, and gives up those
 * that were asked about too often.
 *
 * <p>What is open for an hour, or far behind the newest half message, is moved to the end of the half
 * topic. So old log files can be deleted, and a start has little to read.
 *
 * <p>Threads: the thread {@code timer}.
 *
 * <p>Errors: a half message that can't be read is logged and ends; the others are not affected.
 */
final class TransactionChecker implements TimedWork {
    private static final Logger log = LoggerFactory.getLogger(TransactionChecker.class);

    private static final long LONGEST_STAY_MILLIS = Duration.ofHours(1).toMillis();
    private static final int MOST_PER_RUN = 100;
    private static final int MOST_BYTES_PER_RUN = 1 << 20;
    private static final long DISPATCH_MILLIS = 10;

    private final HalfMessages halves;
    private final HalfReader reader;
    private final HalfEnding ending;
    private final CheckRequests requests;
    private final CheckPace pace;
    private final MessageStore store;
    private final Supplier<TransactionConfig> config;
    private final LogThrottle refusals;
    private final AppendReceipt receipt = new AppendReceipt();

    private long next; // queue offset where the round continues
    private long roundEnd = HalfMessages.NONE;
    private long bytes; // copied or sent in this run

    TransactionChecker(
            HalfMessages halves,
            HalfReader reader,
            HalfEnding ending,
            CheckRequests requests,
            CheckPace pace,
            MessageStore store,
            Supplier<TransactionConfig> config,
            LogThrottle refusals) {
        this.halves = halves;
        this.reader = reader;
        this.ending = ending;
        this.requests = requests;
        this.pace = pace;
        this.store = store;
        this.config = config;
        this.refusals = refusals;
    }

    @Override
    public long run() {
        TransactionConfig now = config.get();
        if (roundEnd == HalfMessages.NONE) {
            roundEnd = halves.end(); // what is moved waits for the next round
            next = 0;
            requests.beginRound();
            pace.beginRound();
        }
        if (store.maxOffset(TopicName.TRANSACTION_HALF, 0) < roundEnd) {
            return DISPATCH_MILLIS; // a message that was sent again can't be found yet
        }
        bytes = 0;
        for (int i = 0; i < MOST_PER_RUN && bytes < MOST_BYTES_PER_RUN; i++) {
            next = halves.nextOpen(next);
            if (next == HalfMessages.NONE || next >= roundEnd) {
                roundEnd = HalfMessages.NONE;
                return now.interval().toMillis();
            }
            visit(next, now);
            next++;
        }
        return 0;
    }

    /**
     * Asks what a round has left, as far as the producers have room.
     *
     * @return as {@link TimedWork#run}
     */
    long askBacklogs() {
        TransactionConfig now = config.get();
        bytes = 0;
        for (int i = 0; i < MOST_PER_RUN && bytes < MOST_BYTES_PER_RUN; i++) {
            CheckPace.Backlog backlog = pace.withRoom().orElse(null);
            if (backlog == null) {
                return UNTIL_WOKEN;
            }
            long offset = halves.nextOpen(backlog.from());
            boolean isDone = offset == HalfMessages.NONE || offset >= backlog.end();
            pace.advance(backlog, isDone ? backlog.end() : offset + 1);
            if (!isDone) {
                reader.read(offset, half -> askIfOf(backlog.producer(), half, now));
            }
        }
        return 0;
    }

    /**
     * Moves the oldest half message if it holds a log file that a full disk needs back. Asks no
     * producer, since questions are counted.
     *
     * @return as {@link TimedWork#run}
     */
    long carryForward() {
        long oldest = halves.nextOpen(0);
        if (oldest == HalfMessages.NONE || store.retention().holds().wantedBelow() == 0) {
            return UNTIL_WOKEN;
        }
        reader.read(oldest, this::carry);
        return halves.nextOpen(0) == oldest ? UNTIL_WOKEN : 0;
    }

    private void carry(HalfRecord half) {
        SourceRecord record = half.record();
        LogHolds holds = store.retention().holds();
        // A producer can't commit what was moved, so it gets its usual time first.
        if (record.physicalOffset() >= holds.wantedBelow()
                || half.ageMillis(store) < config.get().timeout().toMillis()) {
            return;
        }
        if (ending.isOrphan(half) || reader.isStoredAgain(half)) {
            ending.rollBack(record.queueOffset());
        } else {
            move(half, halves.checks(record.queueOffset()));
            holds.carried(receipt.isStored() ? record.recordBytes() : 0);
        }
    }

    private void visit(long queueOffset, TransactionConfig now) {
        Step result = reader.read(queueOffset, half -> lookAfter(half, now));
        if (result == Step.LOST) {
            log.error(
                    "a half message can't be read, its transaction ends without a decision"
                            + " queueOffset={}",
                    queueOffset);
            ending.rollBack(queueOffset);
        }
    }

    private void lookAfter(HalfRecord half, TransactionConfig now) {
        long queueOffset = half.record().queueOffset();
        if (ending.isOrphan(half)) {
            ending.rollBack(queueOffset);
            return;
        }
        int checks = halves.checks(queueOffset);
        long age = half.ageMillis(store);
        boolean isLongHere =
                half.record().ageMillis(store) >= LONGEST_STAY_MILLIS
                        || halves.end() - queueOffset > HalfMessages.USUAL_SPAN;
        Optional<CheckRequests.Addressee> producer = whomToAsk(half, now);
        if (!isLongHere && producer.isEmpty()) {
            return;
        }
        if (reader.isStoredAgain(half)) {
            ending.rollBack(queueOffset); // its producer knows only the last and would commit both
        } else if (checks >= now.mostChecks() || (isLongHere && age >= now.mostAge().toMillis())) {
            giveUp(half, checks, age);
        } else if (isLongHere) {
            move(half, checks);
        } else if (pace.admits(producer.orElseThrow().pacedAs(half), queueOffset, roundEnd)) {
            ask(half, producer.orElseThrow());
        }
    }

    private Optional<CheckRequests.Addressee> whomToAsk(HalfRecord half, TransactionConfig now) {
        long age = half.ageMillis(store);
        return age >= half.immunityMillis(now.timeout())
                        && !pace.awaitsAnswer(half.record().queueOffset())
                ? requests.choose(half, halves, age, now)
                : Optional.empty();
    }

    /** Only asks. The rounds give transactions up, move them and roll them back. */
    private void askIfOf(Object producer, HalfRecord half, TransactionConfig now) {
        whomToAsk(half, now)
                .filter(it -> it.pacedAs(half).equals(producer))
                .filter(it -> halves.checks(half.record().queueOffset()) < now.mostChecks())
                .filter(it -> !ending.isOrphan(half) && !reader.isStoredAgain(half))
                .ifPresent(it -> ask(half, it));
    }

    private void ask(HalfRecord half, CheckRequests.Addressee to) {
        if (!to.isNobody()) {
            pace.noteAsked(to.pacedAs(half), half.record().queueOffset());
        }
        requests.send(half, halves, to);
        bytes += half.record().recordBytes();
    }

    private void giveUp(HalfRecord half, int checks, long age) {
        if (end(half, half.givenUp(), HalfState.GIVEN_UP)) {
            log.warn(
                    "transaction given up, its message is in {}; 'mqadmin resumeCheckHalfMessage' has"
                            + " the producer asked again group={} msgId={} checks={} ageMillis={}",
                    TopicName.TRANSACTION_CHECK_EXHAUSTED,
                    half.producerGroup(),
                    half.uniqueKey(),
                    checks,
                    age);
        }
    }

    private void move(HalfRecord half, int checks) {
        Account payer = halves.payer(half.record().queueOffset());
        if (end(half, half.moved(checks), HalfState.MOVED)) {
            halves.add(receipt.queueOffset(), payer);
            halves.setChecks(receipt.queueOffset(), checks);
        }
    }

    private boolean end(HalfRecord half, Copy copy, HalfState how) {
        HalfState before = ending.copy(half.record().queueOffset(), copy, how, false, receipt);
        if (before != HalfState.OPEN) {
            return false; // its producer was faster
        }
        if (!receipt.isStored()) {
            refusals.warn(
                    log,
                    "an old half message could not be copied, will retry topic={} why={}",
                    copy.topic(),
                    receipt.detail());
        }
        bytes += half.record().recordBytes();
        return receipt.isStored();
    }
}
