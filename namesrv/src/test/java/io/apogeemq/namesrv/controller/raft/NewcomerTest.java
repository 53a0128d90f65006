package io.apogeemq.namesrv.controller.raft;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NewcomerTest {
    @Test
    void itCatchesUpWithALeaderThatWasRolledBackAndHasWonTheSameTerm(@TempDir Path folder)
            throws IOException {
        var newcomer =
                new Newcomer(folder, folder.resolve("data"), () -> TermIndex.valueOf(9, 100));
        var call = AppendEntriesRequestProto.newBuilder().setLeaderTerm(9);
        newcomer.onAppend(call.setLeaderCommit(150).build());
        assertTrue(newcomer.isNew());

        newcomer.onAppend(call.setLeaderCommit(100).build());

        assertFalse(newcomer.isNew());
    }
}
