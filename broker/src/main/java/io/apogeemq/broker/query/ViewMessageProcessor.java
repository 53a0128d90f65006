package io.apogeemq.broker.query;

import static java.util.Objects.requireNonNull;

import io.apogeemq.broker.redelivery.PopRetries;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.query.ViewMessageRequestHeader;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.append.HostAddress;
import io.apogeemq.store.file.MappedSlice;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * VIEW_MESSAGE_BY_ID (33): the record at an offset of the CommitLog; "not found" unless a complete
 * record starts there, or a message of a packed batch has that offset.
 *
 * <p>Threads: the admin executor.
 */
public final class ViewMessageProcessor {
    public static final Permission PERMISSION = Permission.ofMessage("Sub or Get");

    private final MessageStore store;
    private final StateJournal journal;
    private final Supplier<HostAddress> presentHost;
    private final Function<SourceRecord, Optional<byte[]>> delivered;

    public ViewMessageProcessor(
            MessageStore store,
            StateJournal journal,
            Supplier<HostAddress> presentHost,
            Function<SourceRecord, Optional<byte[]>> delivered) {
        this.delivered = delivered;
        this.presentHost = presentHost;
        this.journal = requireNonNull(journal, "journal");
        this.store = requireNonNull(store, "store");
    }

    /**
     * A copy of the record at an offset, for whoever may read its topic. What no queue has, such as
     * the messages of a deleted topic, only super users find.
     */
    public static Optional<byte[]> forClients(
            MessageStore store, long physicalOffset, Rights rights) {
        return find(store, "", physicalOffset, false, rights, () -> {});
    }

    private static Optional<byte[]> find(
            MessageStore store,
            String topic,
            long physicalOffset,
            boolean asStored,
            Rights rights,
            Runnable beforeCheck) {
        Optional<MappedSlice> found =
                rights.isSuperUser()
                        ? store.singleRecord(physicalOffset)
                        : store.message(physicalOffset);
        if (found.isPresent() && asStored) {
            found.get().close();
            found = store.record(physicalOffset);
        } else if (found.isEmpty() && !asStored) {
            Predicate<String> mayRead = it -> rights.mayUse(it, List.of(Action.SUB, Action.GET));
            found = store.queues().messageBeyondLog(topic, physicalOffset, mayRead);
        }
        if (found.isEmpty()) {
            return Optional.empty();
        }
        try (MappedSlice slice = found.get()) {
            beforeCheck.run();
            return store.hasExpired(slice) ? Optional.empty() : Optional.of(copy(slice, rights));
        }
    }

    /** The journal may hold secrets, so its bodies are zeros: tools that walk the log need their length. */
    private static byte[] copy(MappedSlice slice, Rights rights) {
        SourceRecord record = SourceRecord.of(slice);
        rights.requireReadingStored(record.addressedTopic());
        PopRetries.poppedTopic(record).ifPresent(rights::requireReadingStored);
        byte[] bytes = new byte[slice.length()];
        slice.buffer().get(0, bytes);
        if (record.topic().equals(TopicName.BROKER_STATE)) {
            int body =
                    RecordLayout.headerBytes(
                            RecordLayout.bornHostBytes(record.sysFlag()),
                            RecordLayout.storeHostBytes(record.sysFlag()));
            Arrays.fill(bytes, body, body + record.body().remaining(), (byte) 0);
        }
        return bytes;
    }

    /** Handles the request. */
    public void view(RemotingCommand request, Reply reply) {
        var asked = request.fields().as(ViewMessageRequestHeader.class);
        long physicalOffset = asked.offset();
        Rights rights = reply.rights();
        Optional<byte[]> found =
                find(
                        store,
                        asked.topic(),
                        physicalOffset,
                        ViewMessageRequestHeader.wantsStored(request.fields()),
                        rights,
                        () -> journal.catchUpFor(rights));
        if (found.isEmpty()) {
            reply.fail(
                    ResponseCode.SYSTEM_ERROR,
                    "look message by offset failed, no message starts at " + physicalOffset);
            return;
        }
        boolean isKept =
                request.mayBeOurs() || ViewMessageRequestHeader.wantsStored(request.fields());
        reply.succeed(
                null,
                isKept
                        ? found.get()
                        : PresentHost.in(
                                List.of(
                                        ByteBuffer.wrap(
                                                RealQueue.of(
                                                        found.get(),
                                                        asked.topic(),
                                                        store,
                                                        delivered))),
                                presentHost.get()));
    }
}
