package io.apogeemq.broker.transaction;

import io.apogeemq.broker.group.ProducerGroups;
import io.apogeemq.broker.group.ProducerMember;
import io.apogeemq.broker.group.RemoteProducers;
import io.apogeemq.common.access.IpAddress;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.transaction.CheckTransactionStateRequestHeader;
import io.apogeemq.remoting.server.Reply;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Asks the producers that are connected to other members of the replica set: both ends of PASS_CHECK.
 *
 * <p>Threads: safe for any thread.
 */
final class PassedChecks {
    private static final String GROUP = "producerGroup";
    private static final String TOPIC = "addressedTopic";
    private static final String BORN_ADDRESS = "bornAddress";
    private static final String BORN_PORT = "bornPort";
    private static final String SENDERS_ONLY = "sendersOnly";
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private record Wanted(
            String group, String topic, InetSocketAddress bornHost, boolean isForSenders) {}

    private final RemoteProducers remote;

    /** The producers that no other member had in this round. */
    private final Set<Wanted> absent = ConcurrentHashMap.newKeySet();

    PassedChecks(RemoteProducers remote) {
        this.remote = remote;
    }

    void beginRound() {
        absent.clear();
    }

    /**
     * The way to a producer that has sent to the topic; empty if it is known that there is none.
     *
     * @param otherwise gets the question if no member has taken it
     */
    Optional<Consumer<CheckQuestion>> toSender(HalfRecord half, Consumer<CheckQuestion> otherwise) {
        return wanted(half, true).map(it -> question -> pass(it, question, false, otherwise));
    }

    /** The same for any producer of the group. */
    Optional<Consumer<CheckQuestion>> toAnybody(HalfRecord half, BooleanSupplier isCommitOnly) {
        return wanted(half, false)
                .map(
                        it ->
                                question ->
                                        pass(
                                                it,
                                                question,
                                                isCommitOnly.getAsBoolean(),
                                                unasked -> {}));
    }

    private Optional<Wanted> wanted(HalfRecord half, boolean isForSenders) {
        var wanted =
                new Wanted(
                        half.producerGroup(),
                        half.record().addressedTopic(),
                        half.record().bornSocket(),
                        isForSenders);
        return Optional.of(wanted).filter(it -> remote.mayExist() && !absent.contains(it));
    }

    private void pass(
            Wanted wanted,
            CheckQuestion question,
            boolean isCommitOnly,
            Consumer<CheckQuestion> otherwise) {
        CommandHeader header =
                out -> {
                    question.header(isCommitOnly).write(out);
                    out.put(GROUP, wanted.group);
                    out.put(TOPIC, wanted.topic);
                    out.put(SENDERS_ONLY, wanted.isForSenders);
                    out.put(BORN_ADDRESS, wanted.bornHost.getAddress().getHostAddress());
                    out.put(BORN_PORT, wanted.bornHost.getPort());
                };
        if (isCommitOnly) {
            question.noteAsked(true);
        }
        remote.ask(RequestCode.PASS_CHECK, header, question.body(), TIMEOUT)
                .whenComplete(
                        (answer, failure) -> {
                            if (failure != null || answer.filter(Response::isSuccess).isEmpty()) {
                                absent.add(wanted);
                                otherwise.accept(question);
                            } else if (!isCommitOnly) { // only now is it sure that somebody was
                                // asked
                                question.noteAsked(false);
                            }
                        });
    }

    /** Handles PASS_CHECK. */
    static void sendForMaster(ProducerGroups producers, RemotingCommand request, Reply master) {
        HeaderFields fields = request.fields();
        var header = fields.as(CheckTransactionStateRequestHeader.class);
        var bornHost =
                new InetSocketAddress(
                        IpAddress.parse(fields.stringOr(BORN_ADDRESS, "0.0.0.0")).toInetAddress(),
                        fields.intOr(BORN_PORT, 0));
        var candidates =
                new CheckCandidates(
                        producers,
                        fields.stringOr(GROUP, ""),
                        fields.stringOr(TOPIC, ""),
                        bornHost,
                        header.tranStateTableOffset(),
                        true);
        List<ProducerMember> connected = candidates.senders(header.tranStateTableOffset());
        if (connected.isEmpty() && !fields.booleanOr(SENDERS_ONLY, false)) {
            connected = candidates.others(header.tranStateTableOffset());
            // A former master may know more than the present one.
            header = candidates.isShared() ? header.commitOnly() : header;
        }
        if (connected.isEmpty()) {
            RemoteProducers.answerAbsent(master);
        } else {
            var check =
                    RemotingCommand.request(
                            RequestCode.CHECK_TRANSACTION_STATE, header, request.bodyBytes());
            connected.get(0).connection().oneway(check);
            master.succeed();
        }
    }
}
