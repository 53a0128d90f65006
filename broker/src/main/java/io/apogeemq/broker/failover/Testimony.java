package io.apogeemq.broker.failover;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader;
import io.apogeemq.remoting.protocol.controller.ElectMasterRequestHeader;
import io.apogeemq.remoting.protocol.controller.MemberLog;
import io.apogeemq.remoting.protocol.controller.MemberLog.Mark;
import io.apogeemq.remoting.protocol.controller.Undecided;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.replica.ConfirmedFile;
import io.apogeemq.store.replica.RecordMark;
import io.apogeemq.store.replica.ReplicaLog;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Shows a broker's log to the controller, and looks for the records that the other members show. That happens while a
 * master is disputed, and on nodes also while there is none.
 *
 * <p>Threads: confined to {@code heartbeat}.
 */
final class Testimony {
    private static final byte[] NO_BODY = {};

    private final BrokerIdentity identity;
    private final Optional<NodeSeat> seat;
    private final RoleKeeper.Broker broker;
    private final ControllerClient controller;
    private Optional<Undecided> asked = Optional.empty();
    private boolean wasAsked;
    private int storeKey;

    Testimony(
            BrokerIdentity identity,
            Optional<NodeSeat> seat,
            RoleKeeper.Broker broker,
            ControllerClient controller) {
        this.identity = identity;
        this.seat = seat;
        this.broker = broker;
        this.controller = controller;
    }

    void useStore(int key) {
        storeKey = key;
    }

    /** For a set without a master. Returns why this broker must wait. */
    Optional<Undecided> give(long id) throws IOException {
        if (seat.isEmpty()) {
            return Optional.empty();
        }
        show(id, Long.MAX_VALUE);
        wasAsked |= asked.isPresent();
        return asked;
    }

    /** A master shows nothing until its term has ended, since it could still confirm more. */
    void giveInDispute(long id) throws IOException {
        OptionalLong sharedEnd = broker.sharedEnd();
        if (sharedEnd.isPresent()) {
            show(id, sharedEnd.getAsLong());
        }
    }

    /** The log is read only if the last answer has asked for it. */
    private void show(long id, long below) throws IOException {
        var header =
                new ElectMasterRequestHeader(
                        identity.clusterName(), identity.brokerName(), id, false);
        byte[] body =
                asked.flatMap(
                                it ->
                                        broker.fromOpenStore(
                                                store -> describe(id, store, below, it.logs())))
                        .map(MemberLog::toJson)
                        .orElse(NO_BODY);
        byte[] answer = controller.call(RequestCode.SHOW_LOG, header, body).body();
        asked =
                Optional.of(answer)
                        .filter(it -> it.length > 0)
                        .map(it -> WireJson.read(it, Undecided.class));
    }

    /** Whether the members have compared their logs for lack of a master, since this broker last knew one. */
    boolean wasAsked() {
        return wasAsked;
    }

    /** The set has a master, and this broker knows it. */
    void end() {
        wasAsked = false;
        asked = Optional.empty();
        seat.ifPresent(NodeSeat::noteMaster);
        if (broker.standing() == ControllerHeartbeatRequestHeader.Standing.SERVED) {
            seat.ifPresent(it -> it.noteConfirmed(storeKey, broker.confirmedOffset()));
        }
    }

    private MemberLog describe(long id, MessageStore store, long below, List<MemberLog> others) {
        ReplicaLog log = store.replicaLog();
        long end = store.offsets().max();
        // A broker without replicas keeps no such file, and has confirmed all that it has stored.
        ConfirmedFile file = log.knownConfirmed();
        long confirmed = store.smallFiles().exists(file.path()) ? file.offset() : end;
        Map<Boolean, List<Mark>> byPresence =
                others.stream()
                        .flatMap(it -> Stream.of(it.last(), it.confirmed()))
                        .distinct()
                        .collect(Collectors.partitioningBy(it -> log.has(recordOf(it))));
        return new MemberLog(
                id,
                identity.address(),
                seat.map(NodeSeat::members).orElse(List.of()),
                seat.map(NodeSeat::hasHadMaster).orElse(true),
                seat.map(it -> it.confirmedElsewhere(storeKey)).orElse(0L),
                broker.epoch(),
                log.firstOffset(),
                end,
                messagesIn(store),
                store.highestStoreTimestamp(),
                lastRecord(log, Math.min(end, Math.max(below, confirmed))),
                lastRecord(log, confirmed),
                byPresence.get(true),
                byPresence.get(false));
    }

    private static RecordMark recordOf(Mark mark) {
        return new RecordMark(mark.physicalOffset(), mark.recordBytes(), mark.crc32());
    }

    private static Mark lastRecord(ReplicaLog log, long below) {
        return log.lastRecord(below)
                .map(it -> new Mark(it.physicalOffset(), it.recordBytes(), it.crc32()))
                .orElse(Mark.NONE);
    }

    private static long messagesIn(MessageStore store) {
        var sum = new LongAdder();
        store.forEachNextOffset(
                (topic, queueId, next) -> sum.add(TopicName.isSystem(topic) ? 0 : next));
        return sum.sum();
    }
}
