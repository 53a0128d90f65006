package io.apogeemq.namesrv.controller.raft;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;

/**
 * The members of the group and their addresses. The log says who is a member. An address in the
 * settings overrides the one in the log, so that a group can move without a majority.
 *
 * <p>Threads: safe for any thread.
 */
final class Roster {
    private final RaftConfig config;
    private final Supplier<RaftConfiguration> logged;
    private final Map<String, String> learned = new ConcurrentHashMap<>();
    private volatile Map<String, String> listed;

    Roster(RaftConfig config, Supplier<RaftConfiguration> logged) {
        this.config = config;
        this.logged = logged;
        this.listed = config.peers();
    }

    /** The addresses in the settings, by id. */
    Map<String, String> listed() {
        return listed;
    }

    void list(Map<String, String> moved) {
        listed = moved;
    }

    static List<RaftPeer> peers(Map<String, String> addresses) {
        List<RaftPeer> peers = new ArrayList<>();
        addresses.forEach(
                (id, address) ->
                        peers.add(RaftPeer.newBuilder().setId(id).setAddress(address).build()));
        return peers;
    }

    /** Addresses by id; during a change, of those who remain after it. */
    SortedMap<String, String> members() {
        SortedMap<String, String> members = new TreeMap<>();
        for (RaftPeer peer : logged.get().getCurrentPeers()) {
            String id = peer.getId().toString();
            members.put(id, listed.getOrDefault(id, peer.getAddress()));
        }
        return members;
    }

    /** Whether this one is among the {@link #members}. */
    boolean isMember() {
        return members().containsKey(config.selfId());
    }

    /** Ratis names the peers of each configuration, and those that are about to be added. */
    void learn(Collection<RaftPeer> peers) {
        peers.forEach(peer -> learned.put(peer.getId().toString(), peer.getAddress()));
    }

    Optional<String> address(String id) {
        return Optional.ofNullable(listed.getOrDefault(id, learned.get(id)));
    }

    /** The ids of the other members; during a change, both before and after it. */
    Set<String> others() {
        Set<String> ids = new HashSet<>();
        logged.get().getAllPeers().forEach(peer -> ids.add(peer.getId().toString()));
        ids.remove(config.selfId());
        return ids;
    }

    /** Whether these and this member are a majority. */
    boolean isMajorityWith(Set<String> others) {
        return isMajority(withSelf(others));
    }

    /** Whether these and this member are a majority of those who remain after a change. */
    boolean isStayingMajorityWith(Set<String> others) {
        return isMajority(withSelf(others), logged.get().getCurrentPeers());
    }

    private Set<String> withSelf(Set<String> others) {
        Set<String> ids = new HashSet<>(others);
        ids.add(config.selfId());
        return ids;
    }

    /** During a change, they must be one both before and after it. */
    boolean isMajority(Set<String> ids) {
        RaftConfiguration now = logged.get();
        return isMajority(ids, now.getCurrentPeers())
                && (now.getPreviousPeers().isEmpty() || isMajority(ids, now.getPreviousPeers()));
    }

    private static boolean isMajority(Set<String> ids, Collection<RaftPeer> voters) {
        return 2 * voters.stream().filter(it -> ids.contains(it.getId().toString())).count()
                > voters.size();
    }
}
