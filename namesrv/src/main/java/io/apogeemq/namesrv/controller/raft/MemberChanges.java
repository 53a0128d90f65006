package io.apogeemq.namesrv.controller.raft;

import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/**
 * Adds and removes members through Ratis' joint consensus. A change that leaves no working majority
 * could not be undone, so all future members are asked first.
 *
 * <p>Threads: safe for any thread; blocks while it asks. Errors: {@link RequestRefused}.
 */
final class MemberChanges {
    private final RaftConfig config;
    private final Caller client;
    private final GroupIdentity identity;
    private final Roster roster;
    private final LeaderAppends appends;
    private final Supplier<RaftServer.Division> division;
    private final AtomicInteger unanswered = new AtomicInteger();

    MemberChanges(
            RaftConfig config,
            Caller client,
            GroupIdentity identity,
            Roster roster,
            LeaderAppends appends,
            Supplier<RaftServer.Division> division) {
        this.config = config;
        this.client = client;
        this.identity = identity;
        this.roster = roster;
        this.appends = appends;
        this.division = division;
    }

    /** Whether this leader, or one before it, has begun a change that is not committed. */
    boolean isUnderWay() {
        RaftServer.Division self = division.get();
        RaftConfiguration logged = self.getRaftConf();
        return unanswered.get() > 0
                || !logged.getPreviousPeers().isEmpty()
                || logged.getLogEntryIndex() > self.getRaftLog().getLastCommittedIndex();
    }

    CompletableFuture<Void> add(String id, String address) {
        SortedMap<String, String> before = roster.members();
        SortedMap<String, String> after = new TreeMap<>(before);
        after.put(id, address);
        return change(before, after);
    }

    CompletableFuture<Void> remove(String id) {
        SortedMap<String, String> before = roster.members();
        SortedMap<String, String> after = new TreeMap<>(before);
        if (after.remove(id) == null) {
            throw refused("'%s' is none of the controllers %s", id, before.keySet());
        }
        if (after.isEmpty()) {
            throw refused("'%s' is the last controller; add another one first", id);
        }
        return change(before, after);
    }

    CompletableFuture<Void> set(Map<String, String> after) {
        return change(roster.members(), after);
    }

    private CompletableFuture<Void> change(Map<String, String> before, Map<String, String> after) {
        before.forEach(
                (id, address) -> {
                    if (!after.getOrDefault(id, address).equals(address)) {
                        throw refused(
                                "controller '%s' is a member at '%s'; choose another id",
                                id, address);
                    }
                });
        if (after.equals(before)) { // only Ratis knows whether an earlier change is still under way
            return commitAll(List.of(before, after));
        }
        Map<String, PeerStatus> answers = ask(after);
        after.keySet().stream()
                .filter(id -> !before.containsKey(id))
                .forEach(id -> requireKnown(id, after.get(id), answers));
        requireMajority(before, after, answers);
        return after.containsKey(config.selfId())
                ? commitAll(steps(before, after, appends::answers))
                : makeWay(before, after);
    }

    /**
     * The members before the change, and after each step. A leader that Ratis elects in the middle of a change goes straight to the new
     * members, though the old ones may know nothing and elect their own. So each step moves one member, and all majorities overlap.
     * A single member knows of its own change, so it grows at once.
     */
    static List<Map<String, String>> steps(
            Map<String, String> before, Map<String, String> after, Predicate<String> answers) {
        if (before.size() == 1) {
            return List.of(before, after);
        }
        List<Map<String, String>> steps = new ArrayList<>(List.of(before));
        SortedMap<String, String> members = new TreeMap<>(before);
        for (String id : new TreeSet<>(after.keySet())) {
            if (members.put(id, after.get(id)) == null) {
                steps.add(new TreeMap<>(members));
            }
        }
        while (members.size() > after.size()) { // the silent first, so that a majority is left
            members.keySet().stream()
                    .filter(id -> !after.containsKey(id))
                    .min(Comparator.comparing(answers::test))
                    .ifPresent(members::remove);
            steps.add(new TreeMap<>(members));
        }
        return steps;
    }

    private CompletableFuture<Void> commitAll(List<Map<String, String>> steps) {
        CompletableFuture<Void> done = commit(steps.get(0), steps.get(1));
        unanswered.incrementAndGet();
        for (int i = 2; i < steps.size(); i++) {
            int step = i;
            done = done.thenComposeAsync(previous -> commit(steps.get(step - 1), steps.get(step)));
        }
        return done.whenComplete((all, failure) -> unanswered.decrementAndGet());
    }

    /**
     * Ratis lets no leaving member stand for election. If one led the change and was interrupted, it could have the
     * longest log, and nobody would lead again. So one that stays must lead, and is added first if there is none.
     */
    private CompletableFuture<Void> makeWay(Map<String, String> before, Map<String, String> after) {
        var repeat =
                CompletableFuture.<Void>failedFuture(
                        RaftNode.notLeader("a controller that stays must make this change"));
        Optional<RaftPeerId> successor = appends.successor(after.keySet());
        if (successor.isPresent()) {
            LeadTransfer.handOver(division.get(), successor.get());
            return repeat;
        }
        Map<String, String> both = new TreeMap<>(before);
        both.putAll(after);
        return change(before, both).thenCompose(added -> repeat);
    }

    private static void requireKnown(String id, String address, Map<String, PeerStatus> answers) {
        if (!answers.containsKey(id)) {
            throw refused("controller '%s' does not answer at '%s'; start it first", id, address);
        }
        for (PeerStatus peer : answers.values()) {
            if (!peer.listed().getOrDefault(id, address).equals(address)) {
                throw refused(
                        "controllerDLegerPeers of '%s' has '%s' at '%s', not at '%s'; correct it and"
                                + " restart that controller",
                        peer.id(), id, peer.listed().get(id), address);
            }
        }
    }

    private Map<String, PeerStatus> ask(Map<String, String> members) {
        Map<String, PeerStatus> answers = PeerStatus.ask(client, members);
        answers.forEach((id, peer) -> requireFit(id, members.get(id), peer));
        return answers;
    }

    private void requireFit(String id, String address, PeerStatus peer) {
        if (peer.equals(PeerStatus.UNSUPPORTED)) {
            throw refused("'%s' is no controller of ApogeeMQ", address);
        }
        if (!peer.id().equals(id) || !peer.group().equals(config.group())) {
            throw refused(
                    "'%s' is controller '%s' of group '%s', not '%s' of '%s'",
                    address, peer.id(), peer.group(), id, config.group());
        }
        if (identity.isForeign(peer.origin())) {
            throw refused(
                    "controller '%s' has the data of another group; start it with an empty"
                            + " controllerStorePath and all members in controllerDLegerPeers",
                    id);
        }
    }

    private static void requireMajority(
            Map<String, String> before,
            Map<String, String> after,
            Map<String, PeerStatus> answers) {
        Set<String> voters = new TreeSet<>(answers.keySet());
        // Ratis lets an added member catch up first.
        voters.removeIf(id -> before.containsKey(id) && answers.get(id).isNewcomer());
        if (2 * voters.size() <= after.size()) {
            throw refused(
                    "no majority would be left: of %s only %s run and have caught up; start or"
                            + " remove the others first",
                    after.keySet(), voters);
        }
    }

    private CompletableFuture<Void> commit(Map<String, String> before, Map<String, String> after) {
        var arguments =
                SetConfigurationRequest.Arguments.newBuilder()
                        .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                        .setServersInCurrentConf(Roster.peers(before))
                        .setServersInNewConf(Roster.peers(after))
                        .build();
        RaftServer.Division self = division.get();
        var request =
                new SetConfigurationRequest(
                        ClientId.randomId(),
                        self.getId(),
                        self.getMemberId().getGroupId(),
                        0,
                        arguments);
        try {
            return self.getRaftServer()
                    .setConfigurationAsync(request)
                    .handle(MemberChanges::outcome);
        } catch (IOException e) {
            throw unconfirmed(e);
        }
    }

    private static Void outcome(RaftClientReply reply, Throwable failure) {
        if (failure != null || !reply.isSuccess()) {
            throw unconfirmed(failure == null ? reply.getException() : failure);
        }
        return null;
    }

    private static RequestRefused unconfirmed(Throwable cause) {
        return RequestRefused.busy(
                "the change is not confirmed, but may still take effect; check with"
                        + " getControllerMetaData and repeat it: "
                        + cause);
    }

    private static RequestRefused refused(String format, Object... values) {
        return new RequestRefused(
                ResponseCode.CONTROLLER_INVALID_REQUEST, String.format(format, values));
    }
}
