package io.apogeemq.namesrv.controller.raft;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks Ratis to give up the lead of the controllers. Threads: any. */
final class LeadTransfer {
    private static final Logger log = LoggerFactory.getLogger(LeadTransfer.class);
    private static final long TIMEOUT_MILLIS = 1_800; // four calls of a slow leader
    private static final long WAIT_MILLIS = 2_000;

    private LeadTransfer() {}

    /** Blocks for up to two seconds. */
    static void handOver(RaftServer.Division self, RaftPeerId successor) {
        try {
            RaftClientReply reply =
                    transfer(self, successor).orTimeout(WAIT_MILLIS, TimeUnit.MILLISECONDS).join();
            if (!reply.isSuccess()) {
                throw reply.getException();
            }
            log.info("another controller leads now id={}", successor);
        } catch (IOException | CompletionException e) {
            log.info(
                    "no controller has taken over, the others will elect one why={}", e.toString());
        }
    }

    /** Returns at once. This member may win the election that follows. */
    static void stepDown(RaftServer.Division self) throws IOException {
        transfer(self, null);
    }

    private static CompletableFuture<RaftClientReply> transfer(
            RaftServer.Division self, RaftPeerId successor) throws IOException {
        var request =
                new TransferLeadershipRequest(
                        ClientId.randomId(),
                        self.getId(),
                        self.getMemberId().getGroupId(),
                        0,
                        successor,
                        TIMEOUT_MILLIS);
        return self.getRaftServer().transferLeadershipAsync(request);
    }
}
