package io.apogeemq.broker.replication;

import io.apogeemq.broker.member.BrokerCalls;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.admin.PropertiesText;
import io.apogeemq.remoting.protocol.namesrv.KvTable;
import io.apogeemq.remoting.protocol.query.ViewMessageRequestHeader;
import io.apogeemq.remoting.protocol.replica.AttachReplicaResponseHeader;
import io.apogeemq.store.replica.CommonHistory;
import io.apogeemq.store.replica.RecordMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/**
 * RocketMQ's master, which can't compare logs: it is asked for the records themselves, and for its
 * settings.
 *
 * <p>Threads: confined to one, which waits for the network.
 */
final class PeerMaster implements LogComparison.Master {
    /** It needs none. */
    private static final long TICKET = -1;

    private final BrokerCalls calls;
    private final String address;
    private final long replicaEnd;

    /** @param replicaEnd end of our log */
    PeerMaster(BrokerCalls calls, String address, long replicaEnd) {
        this.calls = calls;
        this.address = address;
        this.replicaEnd = replicaEnd;
    }

    @Override
    public AttachReplicaResponseHeader compare(List<RecordMark> newestFirst, boolean isAtEnd)
            throws IOException {
        Map<String, String> settings =
                PropertiesText.read(calls.body(address, RequestCode.GET_BROKER_CONFIG));
        LogRange log = LogRange.of(calls, address);
        int shared = 0;
        while (shared < newestFirst.size() && !has(newestFirst.get(shared))) {
            shared++;
        }
        boolean isEqual =
                newestFirst.isEmpty()
                        ? replicaEnd == log.start()
                        : shared == 0 && replicaEnd <= log.end();
        return new AttachReplicaResponseHeader(
                shared < newestFirst.size() ? shared : AttachReplicaResponseHeader.NONE,
                log.start(),
                log.end(),
                Integer.parseInt(required(settings, "mappedFileSizeCommitLog")),
                required(settings, "brokerIP2") + ':' + required(settings, "haListenPort"),
                isEqual && isAtEnd ? TICKET : AttachReplicaResponseHeader.NO_TICKET,
                false,
                false);
    }

    private boolean has(RecordMark mark) throws IOException {
        Response response =
                calls.call(
                        address,
                        RemotingCommand.request(
                                RequestCode.VIEW_MESSAGE_BY_ID,
                                new ViewMessageRequestHeader("", mark.physicalOffset())
                                        .asStored()));
        if (response.code() == ResponseCode.SYSTEM_BUSY) { // a wrong "no" would cut the log
            throw new IOException("broker '" + address + "' is busy: " + response.remark());
        }
        return response.isSuccess()
                && mark.equals(
                        CommonHistory.mark(
                                mark.physicalOffset(), ByteBuffer.wrap(response.body())));
    }

    private String required(Map<String, String> settings, String key) throws IOException {
        String value = settings.get(key);
        if (value == null) {
            throw new IOException("broker '" + address + "' does not tell its '" + key + "'");
        }
        return value;
    }

    /** What a RocketMQ broker's log has, by physical offsets. */
    record LogRange(long start, long end) {

        static LogRange of(BrokerCalls calls, String address) throws IOException {
            Map<String, String> state =
                    WireJson.read(
                                    calls.body(address, RequestCode.GET_BROKER_RUNTIME_INFO),
                                    KvTable.class)
                            .table();
            return new LogRange(
                    offset(state, "commitLogMinOffset"), offset(state, "commitLogMaxOffset"));
        }

        /** An empty log has none, or a negative one. */
        private static long offset(Map<String, String> state, String key) throws IOException {
            try {
                return Math.max(0, Long.parseLong(state.getOrDefault(key, "0")));
            } catch (NumberFormatException e) {
                throw new IOException("the master's '" + key + "' is no number", e);
            }
        }
    }
}
