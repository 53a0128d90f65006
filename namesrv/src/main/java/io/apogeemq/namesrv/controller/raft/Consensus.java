package io.apogeemq.namesrv.controller.raft;

import io.apogeemq.namesrv.controller.model.Answer;
import io.apogeemq.namesrv.controller.model.Command;
import io.apogeemq.namesrv.controller.model.ControllerState;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.Reply;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/**
 * What a controller needs of Raft: commands commit in one order on all members.
 *
 * <p>Threads: safe for any thread; callbacks of futures must not block.
 *
 * <p>Errors: futures fail with code 2007 unless this member leads. A command that failed may still
 * be committed later.
 */
public interface Consensus extends AutoCloseable {
    /** Joins the group. */
    void start(RaftListener listener);

    /** RAFT_MESSAGE (30012) or CONTROLLER_STATUS (30022), from another controller. May block. */
    void serve(RemotingCommand request, Reply reply) throws IOException;

    /** Commits a command, and returns the answer once it is decided. May block briefly. */
    CompletableFuture<Answer> submit(Command command);

    /**
     * The state, once it is proved that this member was still the leader when it was asked. So no
     * other member had decided anything else by then.
     */
    CompletableFuture<ControllerState> confirmedState();

    /** The state as this member knows it; another one may have a newer one. */
    ControllerState state();

    /** Whether this member leads and has applied everything that earlier leaders committed. */
    boolean isLeading();

    /** Id of the leader, if this member knows one. */
    Optional<String> leaderId();

    /** Whether this member began without data and has not caught up, so that its vote does not count. */
    default boolean isNewcomer() {
        return false;
    }

    /** Why the election timeout can't adapt to a busy machine; empty if it can. */
    default String timeoutProblem() {
        return "";
    }

    /** The latest term of Raft that this member knows. */
    long term();

    /** Addresses of the members by id, as this one knows them. */
    SortedMap<String, String> members();

    /** The settings have these addresses now. Members that use no network have nothing to do. */
    default void useAddresses(Map<String, String> byId) {}

    /** Ends this member with a failure. Its next start sets its data aside. */
    default void giveUpData(String why) {}

    /** Makes a running controller a member; succeeds if it is one. May block for seconds. */
    CompletableFuture<Void> addMember(String id, String address);

    /** Removes a member, running or not. May block for seconds. For the leader itself, see {@link #setMembers}. */
    CompletableFuture<Void> removeMember(String id);

    /**
     * Makes exactly these controllers the members; a failure may leave that half done. The added ones must run. It succeeds
     * if they are the members already, and no other change is under way. May block for seconds.
     * A leader that is not among them makes way and fails, so repeat the call with the next one.
     */
    CompletableFuture<Void> setMembers(Map<String, String> byId);

    /** Lets another member lead, if this one does and another can. Blocks for up to two seconds. */
    default void handOver() {}

    /** Completes when this member was removed; fails when it can't go on. Closing does neither. */
    CompletableFuture<Void> ended();

    @Override
    void close();
}
