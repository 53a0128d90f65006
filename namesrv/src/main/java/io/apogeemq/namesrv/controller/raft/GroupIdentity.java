package io.apogeemq.namesrv.controller.raft;

import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigProblem;
import io.apogeemq.common.io.AtomicFile;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.json.WireJsonException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Which group this member's data belongs to, kept in {@code group.json}.
 *
 * <p>Empty controllers that are a majority of their peer list found a group. Raft would let its leader
 * overwrite the log of anybody else on that list. So a group has an <i>origin</i>, made of its name
 * and its founders, and members of different origins refuse each other's calls.
 *
 * <p>Nodes don't compare origins. Their plan changes the founders, and they found a group only if no node has one.
 *
 * <p>Threads: safe for any thread.
 */
final class GroupIdentity {
    private static final String MEMBERS_FILE = "current/raft-meta.conf"; // written by Ratis

    /** A node reads the file without this object, and must not find it missing while it is replaced. */
    private static final Object FILE_LOCK = new Object();

    private final RaftConfig config;
    private final AtomicFile file;
    private final boolean hadData;
    private volatile String origin; // written under this; empty: no leader was heard yet

    /**
     * @param data Ratis' directory of the group
     * @throws ConfigException if the settings contradict the data
     */
    GroupIdentity(RaftConfig config, Path data) throws IOException {
        this.config = config;
        this.file = fileOf(config);
        this.hadData = Files.exists(data.resolve(MEMBERS_FILE));
        JsonObject saved = saved(config);
        boolean isSameList = saved.stringOr("listed", "").equals(listed());
        if (hadData) {
            String owner = saved.stringOr("id", config.selfId());
            if (!owner.equals(config.selfId())) {
                throw contradiction(
                        "controllerDLegerSelfId",
                        config.selfId(),
                        "controller '" + owner + "'; a new one needs an empty controllerStorePath");
            }
            // A list that mqadmin has outdated must not prevent a restart.
            if (!isSameList && !config.isPlanned()) {
                requireListedMembers(data);
            }
        } else {
            requireNoOtherGroup();
        }
        origin = hadData ? saved.stringOr("origin", "") : "";
        if (origin.isEmpty() && (hadData || config.peers().size() == 1)) {
            origin = newOrigin();
        }
    }

    private static AtomicFile fileOf(RaftConfig config) {
        return new AtomicFile(config.directory().resolve("group.json"));
    }

    private static JsonObject saved(RaftConfig config) throws IOException {
        synchronized (FILE_LOCK) {
            return fileOf(config)
                    .read(GroupIdentity::isWhole)
                    .map(WireJson::file)
                    .orElseGet(() -> WireJson.object("{}"));
        }
    }

    /** Whether the data is of an earlier controller of this node, which the plan has dropped. */
    static boolean isOfFormerMember(RaftConfig config) {
        try {
            return config.isPlanned()
                    && !saved(config).stringOr("id", config.selfId()).equals(config.selfId());
        } catch (IOException reportedByTheStart) {
            return false;
        }
    }

    private static boolean isWhole(byte[] content) {
        try {
            return WireJson.file(content).has("origin");
        } catch (WireJsonException e) {
            return false;
        }
    }

    private void requireListedMembers(Path data) throws IOException {
        Set<String> ids = new TreeSet<>();
        LogEntryProto.parseFrom(Files.readAllBytes(data.resolve(MEMBERS_FILE)))
                .getConfigurationEntry()
                .getPeersList()
                .forEach(peer -> ids.add(peer.getId().toStringUtf8()));
        if (!ids.equals(config.peers().keySet())) {
            throw contradiction(
                    "controllerDLegerPeers",
                    listed(),
                    "the controllers "
                            + ids
                            + "; restore the list, and change the group with mqadmin addController"
                            + " and removeController");
        }
    }

    private void requireNoOtherGroup() throws IOException {
        Files.createDirectories(config.directory());
        try (Stream<Path> groups = Files.list(config.directory())) {
            if (groups.anyMatch(group -> Files.exists(group.resolve(MEMBERS_FILE)))) {
                throw contradiction(
                        "controllerDLegerGroup",
                        config.group(),
                        "a group of another name; restore the name");
            }
        }
    }

    private ConfigException contradiction(String key, String value, String owner) {
        return new ConfigException(
                List.of(
                        new ConfigProblem(
                                key,
                                value,
                                "checked against " + config.directory(),
                                "names '" + value + "', but the data belongs to " + owner)));
    }

    /** Whether this member had been in a group when it started. */
    boolean hadData() {
        return hadData;
    }

    String origin() {
        return origin;
    }

    /** Records the accepted settings. Call it once Ratis has locked the directory. */
    synchronized void save() throws IOException {
        if (!origin.isEmpty()) {
            save(origin);
        }
    }

    /** This member leads. If it never heard another leader, the group is new. */
    synchronized void onLeading() throws IOException {
        if (origin.isEmpty()) {
            save(newOrigin());
        }
    }

    /** A leader calls. A member without an origin joins its group. */
    synchronized void onLeader(String leaderOrigin) throws IOException {
        if (origin.isEmpty() && leaderOrigin.startsWith(config.group() + ':')) {
            save(leaderOrigin);
        }
    }

    /** Empty members and those of older releases name no origin. */
    boolean isForeign(String other) {
        return !config.isPlanned()
                && !origin.isEmpty()
                && !other.isEmpty()
                && !origin.equals(other);
    }

    /** Several founders must each arrive at the same text; a single one can make it unique. */
    private String newOrigin() {
        return config.group()
                + ':'
                + listed()
                + (config.peers().size() == 1 ? ":" + UUID.randomUUID() : "");
    }

    private String listed() {
        return String.join(";", config.peers().keySet());
    }

    private void save(String newOrigin) throws IOException {
        byte[] content =
                WireJson.bytes(
                        out ->
                                out.beginObject()
                                        .member("id", config.selfId())
                                        .member("listed", listed())
                                        .member("origin", newOrigin)
                                        .endObject());
        synchronized (FILE_LOCK) {
            file.replace(content);
        }
        origin = newOrigin;
    }
}
