package io.apogeemq.namesrv.controller.raft;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.concurrent.ManualClock;
import java.time.Duration;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;

class CandidatesTest {
    private final ManualClock clock = new ManualClock(0);
    private final Candidates candidates = new Candidates(clock);

    @Test
    void aCandidateThatLacksACommittedEntryWaitsButNotForEver() {
        candidates.heard(heartbeat(9, 9));

        assertFalse(candidates.maySupport(TermIndex.valueOf(2, 8)));
        assertTrue(candidates.maySupport(TermIndex.valueOf(2, 9)));
        assertTrue(candidates.maySupport(TermIndex.valueOf(3, 5)));
        clock.advance(Duration.ofSeconds(30));
        assertTrue(candidates.maySupport(TermIndex.valueOf(2, 8)));
    }

    @Test
    void anEntryThatIsNotCommittedDelaysNoElection() {
        candidates.heard(heartbeat(9, 8));

        assertTrue(candidates.maySupport(TermIndex.valueOf(2, 8)));
    }

    @Test
    void aMemberThatStartsLeavesTheGroupToItsLeaderForAWhile() {
        candidates.heard(
                new PeerStatus("g", "n1", "", false, Map.of(), Map.of(), true, 2, 9, false));

        assertFalse(candidates.maySupport(TermIndex.valueOf(7, 70)));
        clock.advance(Duration.ofSeconds(5));
        assertTrue(candidates.maySupport(TermIndex.valueOf(7, 70)));
    }

    private static AppendEntriesRequestProto heartbeat(long lastIndex, long committedIndex) {
        return AppendEntriesRequestProto.newBuilder()
                .setPreviousLog(TermIndex.valueOf(2, lastIndex).toProto())
                .setLeaderCommit(committedIndex)
                .build();
    }
}
