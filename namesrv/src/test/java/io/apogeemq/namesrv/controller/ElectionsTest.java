package io.apogeemq.namesrv.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apogeemq.common.Live;
import io.apogeemq.namesrv.FakeConnection;
import io.apogeemq.namesrv.controller.model.Answer;
import io.apogeemq.namesrv.controller.model.BrokerGroup;
import io.apogeemq.namesrv.controller.model.Command;
import io.apogeemq.namesrv.controller.model.ControllerState;
import io.apogeemq.namesrv.controller.model.Decision;
import io.apogeemq.namesrv.controller.model.RegisterBroker;
import io.apogeemq.namesrv.controller.raft.Consensus;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader.Condition;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader.Room;
import io.apogeemq.remoting.protocol.register.BrokerHeartbeatRequestHeader;
import io.apogeemq.remoting.transport.EventLoops;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Master 1 has started again, and its registration is not committed yet. Nothing is known of its
 * store, which may be an old copy or have lost its end.
 */
@Live
class ElectionsTest {
    private static final String SNAPSHOT =
"""
{"groups":[{"cluster":"c","epoch":1,"inSync":[1],"inSyncEpoch":2,"master":1,"name":"a","nextId":3,"members":{
1:{"address":"127.0.0.1:1","checkCode":"x"},2:{"address":"127.0.0.1:2","checkCode":"y"}}}]}
""";

    private final EventLoops loops = new EventLoops("test-io", 1, EventLoops.Transport.AUTO);
    private final Machine machine = Machine.of(loops);
    private final Heartbeats heartbeats = new Heartbeats(machine.clock());
    private final List<Runnable> uncommitted = new ArrayList<>();
    private boolean isClosed;
    private ControllerState state =
            ControllerState.read(WireJson.file(SNAPSHOT.getBytes(StandardCharsets.UTF_8)));
    private final Elections elections =
            new Elections(raft(), heartbeats, new RoleNotices(null, null), () -> false, machine);

    @BeforeEach
    void restartTheMaster() {
        heartbeats.onRegister("a", 1, "127.0.0.1:1", new FakeConnection());
        submit(new RegisterBroker("a", 1, "127.0.0.1:1", 0));
    }

    @AfterEach
    void stop() {
        elections.close();
        loops.close();
    }

    @Test
    void anotherBrokersRequestDoesNotElectIt() {
        assertNotElectedBy(elections.electBest(group()));
    }

    @Test
    void anOperatorsRequestDoesNotTakeItForReady() {
        assertNotElectedBy(elections.elect(group(), 1));
    }

    @Test
    void anElectionThatCannotBeginIsNotLeftRunning() {
        BrokerGroup group = group();
        isClosed = true;

        assertThrows(IllegalStateException.class, () -> elections.electBest(group));

        assertFalse(elections.isRunning("a"));
    }

    /** It may have started again meanwhile, and got a lease from another leader. */
    @Test
    void aNewLeaderTakesNoMasterForEndedThatItFoundSoEarlier() {
        var connection = new FakeConnection();
        heartbeats.onRegister("a", 1, "127.0.0.1:1", connection);
        connection.close();
        heartbeats.checkEnd("a", 1, () -> true);
        assertEquals(
                ResponseCode.CONTROLLER_ELECT_MASTER_FAILED,
                elections.electBest(group()).join().code());

        elections.leaderChanged();

        assertEquals(
                ResponseCode.CONTROLLER_MASTER_STILL_EXIST,
                elections.electBest(group()).join().code());
    }

    @Test
    void aNewLeaderTakesNoMasterForLeavingThatSaidSoEarlier() {
        var connection = new FakeConnection();
        var broker =
                new BrokerHeartbeatRequestHeader("c", "127.0.0.1:1", "a", 1, 1, 9, 9, 600_000, 0);
        heartbeats.onHeartbeat(
                PlainHeartbeat.of(broker, Condition.LEAVING, true, Room.AMPLE), connection);
        connection.close();

        elections.leaderChanged();

        assertEquals(
                ResponseCode.CONTROLLER_MASTER_STILL_EXIST,
                elections.electBest(group()).join().code());
    }

    @Test
    void requestsDuringAnElectionShareItsOutcome() {
        uncommitted.remove(0).run();
        var broker =
                new BrokerHeartbeatRequestHeader("c", "127.0.0.1:1", "a", 1, 1, 9, 9, 600_000, 0);
        heartbeats.onHeartbeat(
                PlainHeartbeat.of(broker, Condition.READY, true, Room.AMPLE), new FakeConnection());

        CompletableFuture<Answer> first = elections.electBest(group());
        CompletableFuture<Answer> second = elections.electBest(group());
        assertEquals(1, uncommitted.size());
        uncommitted.remove(0).run();

        assertEquals(first.join(), second.join());
        assertEquals(
                ResponseCode.CONTROLLER_MASTER_STILL_EXIST,
                elections.electBest(group()).join().code());
    }

    private void assertNotElectedBy(CompletableFuture<Answer> election) {
        uncommitted.forEach(Runnable::run);

        assertFalse(group().hasMaster());
        assertEquals(ResponseCode.CONTROLLER_MASTER_STILL_EXIST, election.join().code());
        assertFalse(elections.isRunning("a"));
    }

    private BrokerGroup group() {
        return state.group("a").orElseThrow();
    }

    private ControllerState state() {
        if (isClosed) {
            throw new IllegalStateException("the controller is closed");
        }
        return state;
    }

    private CompletableFuture<Answer> submit(Command command) {
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        uncommitted.add(
                () -> {
                    Decision decision = state.apply(command);
                    state = decision.state();
                    answer.complete(decision.answer());
                });
        return answer;
    }

    /** A log that commits when the test says so. */
    private Consensus raft() {
        return (Consensus)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {Consensus.class},
                        (proxy, method, arguments) ->
                                switch (method.getName()) {
                                    case "state" -> state();
                                    case "confirmedState" ->
                                            CompletableFuture.completedFuture(state);
                                    case "submit" -> submit((Command) arguments[0]);
                                    default -> throw new AssertionError(method);
                                });
    }
}
