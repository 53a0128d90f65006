package io.apogeemq.namesrv.controller.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.TestSeed;
import io.apogeemq.remoting.json.WireJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class HistoryTest {
    /** They are at different indexes, and some have loaded a snapshot of release 0.5. */
    @Test
    void membersWithOneLogNeverContradictEachOther() {
        long seed = TestSeed.get();
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        List<History> members = new ArrayList<>(List.of(History.EMPTY));
        List<History> seen = new ArrayList<>();
        long term = 1;

        for (long index = 0; index < 1000; index++) {
            term += random.nextInt(5) == 0 ? 1 : 0;
            String writer = random.nextBoolean() ? "leader" + term : "";
            for (int i = 0; i < members.size(); i++) {
                members.set(i, members.get(i).after(term, index, writer));
            }
            if (random.nextInt(30) == 0) {
                members.add(History.read(term, index, WireJson.object("{}")));
            }
            seen.add(members.get(random.nextInt(members.size())));
        }

        for (History one : seen) {
            assertEquals(
                    one,
                    History.read(one.term(), one.index(), WireJson.object(WireJson.bytes(one))));
            members.forEach(other -> assertFalse(one.contradicts(other)));
            assertFalse(one.contradicts(seen.get(random.nextInt(seen.size()))));
        }
    }

    @Test
    void aTermThatWasUsedTwiceShows() {
        History common = History.EMPTY.after(1, 0, "").after(1, 1, "x");
        History one = common.after(2, 2, "").after(2, 3, "y");

        assertTrue(one.contradicts(common.after(2, 2, "").after(2, 3, "z")));
        assertTrue(one.contradicts(common.after(2, 2, "").after(2, 3, "")));
        assertTrue(one.contradicts(common.after(1, 2, "x").after(2, 3, "")));
    }
}
