package io.apogeemq.broker.repair;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.member.BrokerCalls;
import io.apogeemq.broker.member.MembersFile;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.remoting.client.HostAndPort;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.query.ViewMessageRequestHeader;
import io.apogeemq.remoting.protocol.replica.ReadLogRequestHeader;
import io.apogeemq.remoting.protocol.replica.ReadLogResponseHeader;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.repair.LogCopy;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * The log of another member, over the network. RocketMQ's brokers don't know READ_LOG, so they
 * are asked for one record at a time.
 *
 * <p>Threads: confined to one, which waits for the network.
 */
final class MemberCopy implements LogCopy {

    private final BrokerIdentity identity;
    private final BrokerCalls calls;
    private final int fileBytes;
    private final Optional<LongFunction<ReadLogResponseHeader>> ownHistory;
    private final String address;
    private String asked; // the address at which it has answered last
    private boolean readsRecords;
    private String members = ""; // of its last answer

    /** @param ownHistory empty for a member at the other site */
    MemberCopy(
            BrokerIdentity identity,
            String address,
            BrokerCalls calls,
            int fileBytes,
            Optional<LongFunction<ReadLogResponseHeader>> ownHistory) {
        this.identity = identity;
        this.address = address;
        this.asked = address;
        this.calls = calls;
        this.fileBytes = fileBytes;
        this.ownHistory = ownHistory;
    }

    @Override
    public String name() {
        return address;
    }

    @Override
    public Part read(long from, int wantedBytes) throws IOException {
        try {
            return readsRecords ? Part.of(recordOrFiller(from)) : readLog(from, wantedBytes);
        } catch (RuntimeException e) { // another process may answer anything
            throw new IOException("its answer makes no sense: " + e, e);
        }
    }

    /** Those of this site are known already. */
    @Override
    public List<LogCopy> neighbours() {
        if (ownHistory.isPresent()) {
            return List.of();
        }
        return Stream.of(members.split(";"))
                .filter(it -> MembersFile.isAddress(it) && !it.equals(identity.address()))
                .limit(MembersFile.MAX_MEMBERS)
                .<LogCopy>map(it -> new MemberCopy(identity, it, calls, fileBytes, ownHistory))
                .toList();
    }

    private Part readLog(long from, int wantedBytes) throws IOException {
        var header =
                new ReadLogRequestHeader(
                        identity.clusterName(), identity.brokerName(), from, wantedBytes);
        Response response = ask(header);
        readsRecords = response.isUnsupported();
        if (readsRecords) {
            return Part.of(recordOrFiller(from));
        }
        if (!response.isSuccess()) {
            throw new IOException(response.remark());
        }
        members = response.fields().stringOr(LogLender.MEMBERS_FIELD, "");
        var history = response.fields().as(ReadLogResponseHeader.class);
        return new Part(
                ByteBuffer.wrap(response.body()),
                ownHistory.map(it -> history.sameBelow(it.apply(from))).orElse(0L));
    }

    /** A member that is starting answers on another port: {@link LogLender}. */
    private Response ask(ReadLogRequestHeader header) throws IOException {
        try {
            return calls.call(asked, RemotingCommand.request(RequestCode.READ_LOG, header));
        } catch (IOException silent) {
            if (silent instanceof BrokerCalls.Denied || !asked.equals(address)) {
                throw silent;
            }
            asked = HostAndPort.shifted(address, -LogLender.PORTS_BELOW);
            return ask(header);
        }
    }

    /** A file ends with a filler where the first record of the next one, or its batch, did not fit. */
    private byte[] recordOrFiller(long from) throws IOException {
        byte[] record = record(from);
        if (record.length > 0) {
            return record;
        }
        int room = (int) (fileBytes - from % fileBytes);
        byte[] next = record(from + room);
        RecordScanner scanner = new RecordScanner();
        boolean isFiller =
                scanner.inspect(ByteBuffer.wrap(next), 0, next.length, from + room, false)
                                == RecordScanner.RecordCheck.VALID
                        && next.length + scanner.batchBytesBehind() + RecordLayout.BLANK_BYTES
                                > room;
        return isFiller
                ? ByteBuffer.allocate(RecordLayout.BLANK_BYTES)
                        .putInt(room)
                        .putInt(RecordLayout.MAGIC_BLANK)
                        .array()
                : record;
    }

    private byte[] record(long physicalOffset) throws IOException {
        Response response =
                calls.call(
                        address,
                        RemotingCommand.request(
                                RequestCode.VIEW_MESSAGE_BY_ID,
                                new ViewMessageRequestHeader("", physicalOffset).asStored()));
        if (!response.isSuccess() && response.code() != ResponseCode.SYSTEM_ERROR) {
            throw new IOException(response.remark());
        }
        return response.isSuccess() ? response.body() : new byte[0];
    }
}
