package io.apogeemq.namesrv.controller.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Slow;
import io.apogeemq.remoting.json.WireJson;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/**
 * Three brokers, and all commands in all orders: every state that {@value #DEPTH} commands can reach
 * is visited, and every step from it is checked.
 */
@Slow
class EveryOrderTest {
    private static final int BROKERS = 3;
    private static final int DEPTH = 6;

    @Test
    void noOrderOfCommandsBreaksTheRules() {
        List<ControllerState> newest = List.of(ControllerState.EMPTY, Brokers.registered(BROKERS));
        Set<ControllerState> seen = new HashSet<>(newest);
        int elections = 0;
        for (int depth = 0; depth < DEPTH; depth++) {
            List<ControllerState> next = new ArrayList<>();
            for (ControllerState state : newest) {
                for (Command command : commands(state)) {
                    Decision decision = state.apply(command);
                    check(state, command, decision);
                    elections +=
                            command instanceof ElectMaster && decision.answer().isSuccess() ? 1 : 0;
                    if (seen.add(decision.state())) {
                        next.add(decision.state());
                    }
                }
            }
            for (ControllerState state : next) {
                assertEquals(state, ControllerState.read(WireJson.object(state.toJson())));
            }
            newest = next;
        }

        assertTrue(seen.size() > 1000, "only " + seen.size() + " states");
        assertTrue(elections > 1000, "only " + elections + " elections");
    }

    private static List<Command> commands(ControllerState state) {
        List<Command> commands = new ArrayList<>();
        Optional<BrokerGroup> group = state.group(Brokers.NAME);
        for (long id = 1; id <= BROKERS; id++) {
            commands.add(Brokers.apply(id));
            commands.add(Brokers.register(id));
            commands.add(new RemoveBrokers(Brokers.NAME, Brokers.ids(id, id), new TreeSet<>()));
        }
        for (int set = 0; set < 1 << BROKERS; set++) {
            SortedSet<Long> some = subset(set);
            long[] ids = some.stream().mapToLong(Long::longValue).toArray();
            for (long wanted = BrokerGroup.NO_BROKER; wanted <= BROKERS; wanted++) {
                commands.add(
                        new ElectMaster(
                                Brokers.NAME,
                                wanted == 0 ? BrokerGroup.NO_BROKER : wanted,
                                wanted == 0,
                                Brokers.live(ids),
                                subset(~set)));
            }
            for (long master = 1; group.isPresent() && master <= BROKERS; master++) {
                for (int stale = 0; stale <= 1; stale++) {
                    commands.add(
                            new ChangeInSyncSet(
                                    Brokers.NAME,
                                    master,
                                    group.get().epoch() - stale,
                                    some,
                                    group.get().inSyncEpoch(),
                                    some));
                }
            }
        }
        return commands;
    }

    private static SortedSet<Long> subset(int bits) {
        SortedSet<Long> ids = new TreeSet<>();
        for (int i = 0; i < BROKERS; i++) {
            if ((bits >> i & 1) == 1) {
                ids.add(i + 1L);
            }
        }
        return ids;
    }

    private static void check(ControllerState before, Command command, Decision decision) {
        Supplier<String> step = () -> command + " on " + before + " gave " + decision;
        Optional<BrokerGroup> was = before.group(Brokers.NAME);
        Optional<BrokerGroup> is = decision.state().group(Brokers.NAME);
        if (!decision.answer().isSuccess()) {
            assertEquals(before, decision.state(), step);
        }
        if (was.isEmpty() || is.isEmpty()) {
            return;
        }
        BrokerGroup old = was.get();
        BrokerGroup now = is.get();
        assertTrue(now.epoch() >= old.epoch(), step);
        assertTrue(now.inSyncEpoch() >= old.inSyncEpoch(), step);
        assertTrue(
                now.inSync().equals(old.inSync()) || now.inSyncEpoch() > old.inSyncEpoch(), step);
        assertTrue(now.members().keySet().containsAll(now.inSync()), step);
        assertTrue(!now.hasMaster() || now.inSync().contains(now.master()), step);
        boolean isNewTerm = now.epoch() > old.epoch();
        // Each epoch has one master: it may lose its office, but nobody else gets it.
        assertTrue(isNewTerm || now.master() == old.master() || !now.hasMaster(), step);
        if (isNewTerm) {
            ElectMaster election = (ElectMaster) command;
            boolean isClean =
                    old.epoch() == 0
                            || old.inSync().contains(now.master())
                            || election.allowsUnclean()
                            || election.wanted() == now.master()
                                    && election.stopped().containsAll(old.inSync());
            assertTrue(isClean, step);
            assertTrue(election.live().stream().anyMatch(it -> it.id() == now.master()), step);
        }
    }
}
