package io.apogeemq.broker.lookup;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.delay.DelayFeature;
import io.apogeemq.broker.query.ViewMessageProcessor;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.transaction.TransactionFeature;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.query.MessageState;
import io.apogeemq.remoting.protocol.query.MessageState.Kind;
import io.apogeemq.remoting.protocol.query.ViewMessageRequestHeader;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageStore;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * GET_MESSAGE_STATES (30141): what has become of the message at an offset of the log. The console and mqadmin both
 * show this answer. The newest copy decides, so all records of a message have the same state.
 */
final class MessageStates {
    private final MessageStore store;
    private final StateJournal journal;
    private final Copies copies;
    private final DelayFeature delays;
    private final TransactionFeature transactions;
    private final GroupFailures failures;

    MessageStates(
            Core core,
            Copies copies,
            DelayFeature delays,
            TransactionFeature transactions,
            GroupFailures failures) {
        this.store = core.host().store();
        this.journal = core.state().journal();
        this.copies = copies;
        this.delays = delays;
        this.transactions = transactions;
        this.failures = failures;
    }

    void tell(RemotingCommand request, Reply reply) {
        reply.succeedWith(
                MessageState.listToJson(of(named(request, reply.rights()), reply.rights())));
    }

    /** The message at the offset of a request, if its sender may read that. */
    Stored named(RemotingCommand request, Rights rights) {
        long offset = request.fields().as(ViewMessageRequestHeader.class).offset();
        journal.catchUpFor(rights);
        byte[] record =
                ViewMessageProcessor.forClients(store, offset, rights)
                        .orElseThrow(
                                () ->
                                        new RequestRefused(
                                                ResponseCode.QUERY_NOT_FOUND,
                                                "no message starts at offset " + offset));
        return Stored.of(SourceRecord.at(ByteBuffer.wrap(record), 0));
    }

    List<MessageState> of(Stored message, Rights rights) {
        if (message.isRecall()) {
            return List.of();
        }
        Stored current = copies.current(message);
        if (current.isParked() && copies.isOrphan(current)) {
            return List.of(state(Kind.DROPPED, current));
        }
        if (current.isParked() && !TopicName.isRetry(current.addressedTopic())) {
            return List.of(ofParked(current));
        }
        List<MessageState> inGroups = failures.of(current, rights);
        return inGroups.isEmpty() ? List.of(state(Kind.IN_TOPIC, current)) : inGroups;
    }

    private MessageState ofParked(Stored message) {
        long offset = message.physicalOffset();
        Optional<MessageState> known =
                switch (message.topic()) {
                    case TopicName.TRANSACTION_CHECK_EXHAUSTED ->
                            Optional.of(state(Kind.GIVEN_UP, message));
                    case TopicName.TRANSACTION_HALF ->
                            SourceRecord.read(store, offset, transactions::stateOf)
                                    .map(kind -> state(kind, message));
                    default -> SourceRecord.read(store, offset, delays::stateOf);
                };
        return known.orElseGet(() -> state(Kind.UNKNOWN, message));
    }

    private static MessageState state(Kind kind, Stored message) {
        return new MessageState(kind, "", 0, 0, 0, message.offsetId());
    }
}
