package io.apogeemq.namesrv.controller.raft;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LeaderContactTest {

    @Test
    void aMajorityProvesWhatWasAskedBeforeItsCalls() {
        LeaderContact contact = inGroupOf(5);
        CompletableFuture<Void> early = contact.prove(100);
        CompletableFuture<Void> late = contact.prove(200);

        contact.onReply("n1", 7, 150);
        contact.onReply("n1", 7, 160); // the same member counts once
        contact.onReply("n2", 7, 99);
        assertFalse(early.isDone());

        contact.onReply("n3", 7, 100);
        assertTrue(early.isDone());
        assertFalse(late.isDone());
    }

    @Test
    void repliesOfDifferentTermsProveNothing() {
        LeaderContact contact = inGroupOf(5);
        CompletableFuture<Void> proof = contact.prove(100);

        contact.onReply("n1", 7, 150);
        contact.onReply("n2", 8, 150);
        contact.onReply("n3", 7, 150);
        assertFalse(proof.isDone());

        contact.onReply("n3", 8, 150);
        assertTrue(proof.isDone());
    }

    @Test
    void anOldProofDoesNotCountAgain() {
        LeaderContact contact = inGroupOf(3);
        contact.onReply("n1", 7, 150);

        assertFalse(contact.prove(151).isDone());
        assertTrue(inGroupOf(1).prove(151).isDone());
    }

    @Test
    void whoWaitsLearnsThatTheOfficeIsLost() {
        LeaderContact contact = inGroupOf(3);
        CompletableFuture<Void> proof = contact.prove(100);

        contact.fail(RaftNode.notLeader("test"));

        assertTrue(proof.isCompletedExceptionally());
    }

    private static LeaderContact inGroupOf(int members) {
        return new LeaderContact(others -> 2 * (others.size() + 1) > members);
    }
}
