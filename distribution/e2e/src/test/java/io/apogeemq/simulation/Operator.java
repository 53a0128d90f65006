package io.apogeemq.simulation;

import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.namesrv.controller.model.BrokerGroup;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.admin.VerifyStoreRequestHeader;
import io.apogeemq.remoting.protocol.controller.ElectMasterRequestHeader;
import io.apogeemq.remoting.protocol.offset.GetMaxOffsetRequestHeader;
import io.apogeemq.remoting.protocol.offset.QueryConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.offset.QueueHeader;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import io.apogeemq.store.crash.SimulatedDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Changes masters as the guide allows, and looks at brokers. */
final class Operator {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final SimulatedProcess process;
    private final Caller client;
    private final List<BrokerHost> brokers;
    private final ControllerGroup controllers;
    private final Promises promises;
    private boolean hasPromotedAcrossGap;

    Operator(
            SimulatedProcess process,
            List<BrokerHost> brokers,
            ControllerGroup controllers,
            Promises promises) {
        this.process = process;
        this.client = process.client();
        this.brokers = brokers;
        this.controllers = controllers;
        this.promises = promises;
    }

    /** Asks the controller for this master, if it has all messages. */
    void elect(BrokerHost broker) {
        if (isSafe(broker) && controllers.group().filter(it -> it.epoch() > 0).isPresent()) {
            askFor(broker);
        }
    }

    private boolean isSafe(BrokerHost broker) {
        return promises.keepers().contains(broker) && !broker.mayLackMessages();
    }

    private void askFor(BrokerHost broker) {
        BrokerGroup group = controllers.group().orElseThrow();
        for (long id : group.members().keySet()) {
            if (group.address(id).equals(broker.address())) {
                CommandHeader header =
                        new ElectMasterRequestHeader(BrokerHost.CLUSTER, BrokerHost.NAME, id, true);
                controllers
                        .leaderAddress()
                        .ifPresent(
                                leader ->
                                        client.oneway(
                                                leader,
                                                RemotingCommand.request(
                                                        RequestCode.CONTROLLER_ELECT_MASTER,
                                                        header)));
            }
        }
    }

    /** Tells a controller that has lost its data who was the master, once all brokers are back. */
    void watchController() {
        boolean isWaiting =
                controllers
                        .group()
                        .filter(it -> it.epoch() == 0 && it.members().size() == brokers.size())
                        .isPresent();
        if (isWaiting && !promises.keepers().isEmpty()) {
            askFor(
                    Stream.concat(Stream.of(promises.master()), brokers.stream())
                            .filter(this::isSafe)
                            .findFirst()
                            .orElse(promises.master()));
        }
        process.after(Timeline.SECOND, this::watchController);
    }

    void deleteExpired() {
        client.oneway(
                promises.master().address(),
                RemotingCommand.request(RequestCode.DELETE_EXPIRED_COMMITLOG, CommandHeader.EMPTY));
    }

    /** The slave in a set of two. */
    BrokerHost slave() {
        return brokers.get(1 - brokers.indexOf(promises.master()));
    }

    /** Swaps the roles of a configured master and its slave. */
    void promoteSlave(long masterDownNanos) {
        BrokerHost master = promises.master();
        BrokerHost slave = slave();
        if (slave.isRunning() && !slave.mayLackMessages()) {
            master.kill(masterDownNanos);
            master.configure(false);
            slave.kill(Timeline.SECOND / 2);
            slave.configure(true);
            promises.promoted(slave);
            long lastFile = slave.log().isEmpty() ? 0 : slave.log().lastKey();
            hasPromotedAcrossGap |= lastFile < master.logStart();
        }
    }

    /**
     * If a promoted slave was behind all that its master kept, their logs have nothing in common. The guide then has the
     * refusing broker start with an empty store. Only an asynchronous failover may cost those messages.
     */
    void emptySlaveAfterGap() {
        if (hasPromotedAcrossGap && isForeign(slave())) {
            hasPromotedAcrossGap = false;
            empty(slave());
        }
    }

    /** A slave may keep lost messages for so long that its master deletes all that they shared. It then asks for an empty store. */
    void emptyIfLeftBehind(BrokerHost slave) {
        boolean isBehind =
                !slave.log().isEmpty() && slave.log().lastKey() < promises.master().logStart();
        if (isBehind && isForeign(slave)) {
            empty(slave);
        }
    }

    private static void empty(BrokerHost slave) {
        slave.replaceDisk(new SimulatedDisk(0));
        slave.caughtUp(); // so that no later check excuses it
    }

    // ---- looking; all of it waits

    int slavesInSync(BrokerHost master) {
        return status(master).map(HaStatus::inSyncReplicas).orElse(0);
    }

    /** Whether a slave does not follow, because it would lose confirmed messages. */
    boolean isRefusing(BrokerHost slave) {
        return status(slave).filter(it -> it.state().contains("lacks confirmed")).isPresent();
    }

    /** Whether a slave does not follow, because it has no message in common with the master. */
    boolean isForeign(BrokerHost slave) {
        return status(slave).filter(it -> it.state().contains("none of our messages")).isPresent();
    }

    Optional<HaStatus> status(BrokerHost broker) {
        return ask(
                        broker,
                        RemotingCommand.request(
                                RequestCode.GET_BROKER_HA_STATUS, CommandHeader.EMPTY))
                .map(status -> HaStatus.fromJson(status.bodyBytes()));
    }

    long committedOffset(BrokerHost broker) {
        CommandHeader header =
                new QueryConsumerOffsetRequestHeader(Reader.GROUP, Producers.TOPIC, 0, false);
        return ask(broker, RemotingCommand.request(RequestCode.QUERY_CONSUMER_OFFSET, header))
                .map(it -> it.fields().requireLong("offset"))
                .orElse(-1L);
    }

    long queueEnd(BrokerHost broker) {
        var header = new GetMaxOffsetRequestHeader(Producers.TOPIC, 0, true);
        return ask(broker, RemotingCommand.request(RequestCode.GET_MAX_OFFSET, header))
                .map(it -> it.fields().requireLong("offset"))
                .orElse(Long.MAX_VALUE);
    }

    /** The first offset of the queue that has not expired. */
    long queueStart(BrokerHost broker) {
        if (broker.logStart() == 0) {
            return 0;
        }
        return ask(
                        broker,
                        RemotingCommand.request(
                                RequestCode.GET_MIN_OFFSET, new QueueHeader(Producers.TOPIC, 0)))
                .map(it -> it.fields().requireLong("offset"))
                .orElse(0L);
    }

    /** The names of the messages in the queue. */
    List<String> queue(BrokerHost broker, long from) {
        List<String> names = new ArrayList<>();
        Optional<RemotingCommand> more =
                ask(broker, Reader.request(GroupName.TOOLS_CONSUMER, from, 0));
        while (more.isPresent()) {
            RecordDecoder.decodeAll(more.get().bodyBytes())
                    .forEach(it -> names.add(Reader.nameOf(it)));
            more =
                    ask(
                            broker,
                            Reader.request(
                                    GroupName.TOOLS_CONSUMER,
                                    more.get().fields().requireLong("nextBeginOffset"),
                                    0));
        }
        return names;
    }

    /** Pulls once, as a consumer does, and returns where that goes on. */
    long pull(BrokerHost broker, long offset, List<String> names) {
        RemotingCommand response =
                process.await(
                        client.call(
                                        broker.address(),
                                        Reader.request(GroupName.TOOLS_CONSUMER, offset, 0),
                                        TIMEOUT)
                                .exceptionally(failure -> null));
        if (response == null) {
            return offset;
        }
        RecordDecoder.decodeAll(response.bodyBytes()).forEach(it -> names.add(Reader.nameOf(it)));
        return response.fields().longOr("nextBeginOffset", offset);
    }

    void verifyStore(BrokerHost broker) {
        ask(
                broker,
                RemotingCommand.request(
                        RequestCode.VERIFY_STORE,
                        new VerifyStoreRequestHeader(VerifyStoreRequestHeader.START, 1L << 30)));
    }

    private Optional<RemotingCommand> ask(BrokerHost broker, RemotingCommand request) {
        return Optional.ofNullable(
                        process.await(
                                client.call(broker.address(), request, TIMEOUT)
                                        .exceptionally(failure -> null)))
                .filter(response -> response.code() == ResponseCode.SUCCESS);
    }
}
