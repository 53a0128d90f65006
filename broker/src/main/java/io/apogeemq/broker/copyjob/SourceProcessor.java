package io.apogeemq.broker.copyjob;

import io.apogeemq.broker.copier.SourceBatch;
import io.apogeemq.broker.copier.SourceQueues;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.retry.deadletter.LetterTable;
import io.apogeemq.broker.state.Confirmations;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.copyjob.CopyHold;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.remoting.protocol.copyjob.QueueBounds;
import io.apogeemq.remoting.protocol.copyjob.ReadForCopyRequestHeader;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageStore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * READ_FOR_COPY (30061) and HOLD_FOR_COPY (30062): this broker as the source of a job that runs on another one.
 *
 * <p>Threads: the admin executor.
 */
final class SourceProcessor {
    private static final int MAX_HOLDS = 256;

    private final SourceQueues queues;
    private final HoldTable holds;
    private final LetterTable letters;
    private final CopyRules rules;
    private final StateFeature state;
    private final MessageStore store;

    SourceProcessor(Core core, HoldTable holds, LetterTable letters, CopyRules rules) {
        this.queues = new SourceQueues(core.host().store(), core.topics().configs(), letters);
        this.letters = letters;
        this.holds = holds;
        this.rules = rules;
        this.state = core.state();
        this.store = core.host().store();
    }

    void read(RemotingCommand request, Reply reply) {
        var wanted = request.fields().as(ReadForCopyRequestHeader.class);
        rules.checkSource(wanted.brokerName(), wanted.topic());
        CopyRules.checkPosition(wanted.queueId(), wanted.queueOffset());
        SourceBatch batch =
                queues.read(
                        wanted.topic(),
                        wanted.queueId(),
                        wanted.queueOffset(),
                        Math.max(1, wanted.maxMessages()));
        flushed(
                        wanted.topic(),
                        List.of(new CopyRange(wanted.queueId(), 0, batch.queue().maxOffset())))
                .whenComplete(
                        (done, failure) -> {
                            if (failure == null) {
                                reply.succeed(batch.queue(), batch.records());
                            } else {
                                reply.fail(ResponseCode.SYSTEM_ERROR, "its log can't be flushed");
                            }
                        });
    }

    void hold(RemotingCommand request, Reply reply) {
        CopyHold hold = WireJson.read(request.bodyBytes(), CopyHold.class);
        rules.check(hold);
        boolean mustConfirm =
                hold.confirmed()
                        || holds.find(hold).isEmpty()
                        || !hold.closed().states().isAllOpen();
        state.journal()
                .change(
                        () ->
                                Stream.concat(
                                                entries(hold.withoutStates()).stream(),
                                                letters
                                                        .entriesForReported(
                                                                hold.topic(), hold.closed())
                                                        .stream())
                                        .toList());
        QueueBounds bounds =
                hold.ranges().isEmpty()
                        ? new QueueBounds(List.of())
                        : queues.bounds(hold.topic(), hold.ranges());
        Confirmations.answer(
                mustConfirm
                        ? state.confirmations().confirm()
                        : flushed(hold.topic(), bounds.queues())
                                .thenApply(done -> Optional.empty()),
                reply,
                bounds.toJson());
    }

    private List<StateEntry> entries(CopyHold hold) {
        Optional<CopyHold> old = holds.find(hold);
        if (hold.ranges().isEmpty()) {
            return old.stream().map(HoldTable::removal).toList();
        }
        queues.requireTopic(hold.topic());
        if (old.isEmpty() && holds.all().size() >= MAX_HOLDS) {
            throw RequestRefused.busy("it is the source of " + MAX_HOLDS + " jobs already");
        }
        boolean isSame = old.isPresent() && old.get().ranges().equals(hold.ranges());
        return isSame && !hold.confirmed() ? List.of() : List.of(HoldTable.entry(hold));
    }

    /**
     * Completes when these queues are on disk. A job must not hear of a message that a power cut can take: its offset would go
     * to another one, which the job would miss.
     */
    private CompletableFuture<Void> flushed(String topic, List<CopyRange> ranges) {
        long flushed = store.flushed().value();
        boolean isFlushed =
                ranges.stream()
                        .filter(
                                range ->
                                        range.endOffset() > store.minOffset(topic, range.queueId()))
                        .allMatch(
                                range ->
                                        store.physicalOffset(
                                                        topic,
                                                        range.queueId(),
                                                        range.endOffset() - 1)
                                                < flushed);
        return isFlushed ? CompletableFuture.completedFuture(null) : store.flush();
    }
}
