package io.apogeemq.broker.transaction;

import io.apogeemq.broker.group.ProducerGroups;
import io.apogeemq.broker.group.ProducerMember;
import io.apogeemq.broker.group.RemoteProducers;
import io.apogeemq.broker.group.TransactionSender;
import io.apogeemq.broker.redelivery.Copy;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.transaction.CheckTransactionStateRequestHeader;
import io.apogeemq.remoting.transport.Connection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Asks a producer how a transaction ended: CHECK_TRANSACTION_STATE (39), which it answers with
 * END_TRANSACTION.
 *
 * <p>Threads: safe for any thread.
 */
final class CheckRequests {
    /** In intervals. A round begins an interval after the last has ended, so it may be late. */
    private static final double FIRST_ROUND = 1.5;

    /** A raised transactionCheckMax must not keep an idle instance from rolling back for days. */
    private static final int MOST_ROUNDS_OF_WAITING = 15;

    private static final Consumer<CheckQuestion> NOBODY = question -> {};

    private final ProducerGroups producers;
    private final PassedChecks elsewhere;
    private final String brokerName;

    CheckRequests(ProducerGroups producers, RemoteProducers remote, String brokerName) {
        this.producers = producers;
        this.elsewhere = new PassedChecks(remote);
        this.brokerName = brokerName;
    }

    void beginRound() {
        elsewhere.beginRound();
    }

    /**
     * The way of one question.
     *
     * @param counted the producer; empty if nobody may be listening there, or the sender is still awaited
     */
    record Addressee(Optional<Connection> counted, Consumer<CheckQuestion> delivery) {
        /** Questions that are not counted share the pace of their group. */
        Object pacedAs(HalfRecord half) {
            return counted.isPresent() ? counted.get() : half.producerGroup();
        }

        boolean isNobody() {
            return delivery.equals(NOBODY);
        }

        static Addressee uncounted(Consumer<CheckQuestion> delivery) {
            return new Addressee(Optional.empty(), delivery);
        }
    }

    /** Whom to ask; empty if there is nobody. */
    Optional<Addressee> choose(
            HalfRecord half, HalfMessages halves, long ageMillis, TransactionConfig config) {
        var candidates = new CheckCandidates(producers, half);
        long offset = half.record().queueOffset();
        int checks = halves.checks(offset);
        double rounds =
                (double) (ageMillis - half.immunityMillis(config.timeout()))
                        / config.interval().toMillis();
        boolean awaitsSenders =
                candidates.knowsSenders()
                        && rounds < Math.min(config.mostChecks(), MOST_ROUNDS_OF_WAITING) - 1;
        if (candidates.isEmpty()) {
            var anybody = elsewhere.toAnybody(half, () -> awaitsSenders || candidates.isShared());
            var sender = elsewhere.toSender(half, anybody.orElse(NOBODY));
            return sender.or(() -> anybody).map(Addressee::uncounted);
        }

        List<ProducerMember> senders = candidates.senders(offset);
        List<ProducerMember> likely =
                senders.isEmpty() && candidates.knowsSenders()
                        ? candidates.successors(ageMillis, offset)
                        : senders;
        boolean lacksSender =
                awaitsSenders
                        && senders.isEmpty()
                        && (likely.isEmpty() || !candidates.hasNamelessSender());
        boolean isEarly = lacksSender && (likely.isEmpty() || candidates.isShared());
        Consumer<CheckQuestion> meanwhile =
                isEarly ? early(half, candidates, likely, offset + (long) rounds) : NOBODY;

        // One with a name has sent a heartbeat without this group, so it has probably left that.
        boolean isFirst = checks == 0 && rounds < FIRST_ROUND;
        var missing =
                candidates
                        .missingSender()
                        .filter(it -> isFirst || (isEarly && it.clientId().isEmpty()))
                        .flatMap(it -> outsideGroup(it, half, meanwhile));
        if (missing.isPresent() || isEarly) {
            return Optional.of(
                    Addressee.uncounted(
                            missing.or(() -> elsewhere.toSender(half, meanwhile))
                                    .orElse(meanwhile)));
        }

        // A newcomer that has not decided may be no successor, so the others get every second
        // round.
        if (lacksSender && checks > 0 && !halves.isCommitOnly(offset)) {
            List<ProducerMember> older = candidates.someOthers(offset + checks, likely);
            if (!older.isEmpty()) {
                return Optional.of(Addressee.uncounted(forCommit(older)));
            }
        }
        List<ProducerMember> others = candidates.others(offset);
        others.removeAll(likely);
        ProducerMember next = inTurn(likely, others, checks, config.mostChecks());
        boolean isStranger = !senders.contains(next) && candidates.isShared();
        return Optional.of(
                new Addressee(
                        Optional.of(next.connection()),
                        it -> it.ask(next.connection(), isStranger)));
    }

    /**
     * Another one with each question, since a producer may be gone without closing its connection. The others get the
     * last questions, and at most a third of all.
     */
    private static ProducerMember inTurn(
            List<ProducerMember> likely, List<ProducerMember> others, int checks, int mostChecks) {
        int ofLikely =
                likely.isEmpty() ? 0 : mostChecks - Math.min(others.size(), (mostChecks + 1) / 3);
        return checks < ofLikely || others.isEmpty()
                ? likely.get(checks % likely.size())
                : others.get((checks - ofLikely) % others.size());
    }

    /** Reaches a sender whose heartbeat has not come here yet. */
    private Optional<Consumer<CheckQuestion>> outsideGroup(
            TransactionSender sender, HalfRecord half, Consumer<CheckQuestion> ifGone) {
        return sender.isRelayed()
                ? elsewhere.toSender(half, ifGone)
                : sender.connectionFor(half.record().addressedTopic())
                        .map(it -> question -> question.ask(it, false));
    }

    /** While the sender is awaited, any other producer may know of a commit. */
    private Consumer<CheckQuestion> early(
            HalfRecord half,
            CheckCandidates candidates,
            List<ProducerMember> newcomers,
            long turn) {
        return forCommit(CheckCandidates.oneOf(newcomers, turn))
                .andThen(forCommit(candidates.someOthers(turn, newcomers)))
                .andThen(elsewhere.toAnybody(half, () -> true).orElse(NOBODY));
    }

    private static Consumer<CheckQuestion> forCommit(List<ProducerMember> members) {
        return question ->
                members.stream()
                        .map(ProducerMember::connection)
                        .filter(Connection::isWritable)
                        .forEach(it -> question.ask(it, true));
    }

    /** Asks, and notes that in the table. */
    void send(HalfRecord half, HalfMessages halves, Addressee to) {
        Optional<Copy> target = Copy.toRealTopic(half.record());
        if (target.isEmpty()) {
            return;
        }

        SourceRecord record = half.record();
        int number = halves.checks(record.queueOffset()) + 1;
        byte[] properties =
                target.get()
                        .with(PropertyKeys.TRANSACTION_CHECK_TIMES, Integer.toString(number))
                        .trimmed()
                        .properties();
        var header =
                new CheckTransactionStateRequestHeader(
                        TopicName.TRANSACTION_HALF,
                        record.queueOffset(),
                        record.physicalOffset(),
                        half.uniqueKey(),
                        half.uniqueKey(),
                        record.offsetId(),
                        brokerName);
        byte[] body = record.encodedAsIn(target.get().topic(), target.get().queueId(), properties);

        to.delivery.accept(new CheckQuestion(header, body, halves));
        if (to.counted.isPresent()) {
            halves.countCheck(record.queueOffset());
        }
    }
}
