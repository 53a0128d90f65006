package io.apogeemq.namesrv.controller;

import io.apogeemq.namesrv.controller.raft.Consensus;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.controller.ControllerList;
import io.apogeemq.remoting.protocol.controller.ControllerMemberRequestHeader;
import io.apogeemq.remoting.protocol.controller.ControllerMetadataResponseHeader;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.transport.RemotingException;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows and changes which controllers form the group. Threads: any; changes block. */
final class MemberProcessor {
    private static final Logger log = LoggerFactory.getLogger(MemberProcessor.class);
    private static final Pattern ADDRESS = Pattern.compile("[^;\\s]{1,255}:([1-9][0-9]{0,4})");
    private static final int MAX_PORT = 65_535;
    private static final int MAX_LISTED = 9;

    private final String group;
    private final Consensus raft;

    MemberProcessor(String group, Consensus raft) {
        this.group = group;
        this.raft = raft;
    }

    /** CONTROLLER_GET_METADATA_INFO (1005): any member answers. */
    void metadata(RemotingCommand request, Reply reply) {
        describe(reply);
    }

    /** CONTROLLER_ADD_MEMBER (30020). */
    void add(RemotingCommand request, Reply reply) {
        var header = request.fields().as(ControllerMemberRequestHeader.class);
        requireAddress(header.address());
        answer(raft.addMember(header.id(), header.address()), reply);
    }

    /** SET_CONTROLLERS (30436). */
    void set(RemotingCommand request, Reply reply) {
        var byId = WireJson.read(request.bodyBytes(), ControllerList.class).addresses();
        if (byId.isEmpty() || byId.size() > MAX_LISTED) {
            throw new RequestRefused(
                    ResponseCode.CONTROLLER_INVALID_REQUEST,
                    "list 1 to " + MAX_LISTED + " controllers");
        }
        byId.values().forEach(MemberProcessor::requireAddress);
        answer(raft.setMembers(byId), reply);
    }

    private static void requireAddress(String text) {
        Matcher address = ADDRESS.matcher(text);
        if (!address.matches() || Integer.parseInt(address.group(1)) > MAX_PORT) {
            throw new RequestRefused(
                    ResponseCode.CONTROLLER_INVALID_REQUEST,
                    "address '" + text + "' is not host:port");
        }
    }

    /** CONTROLLER_REMOVE_MEMBER (30021). */
    void remove(RemotingCommand request, Reply reply) {
        answer(
                raft.removeMember(request.fields().as(ControllerMemberRequestHeader.class).id()),
                reply);
    }

    private void answer(CompletableFuture<Void> change, Reply reply) {
        change.whenComplete(
                (done, failure) -> {
                    Throwable cause = RemotingException.causeOf(failure);
                    if (cause == null) {
                        log.info("the controllers have changed members={}", raft.members());
                        describe(reply);
                    } else if (cause instanceof RequestRefused refused) {
                        reply.fail(refused.responseCode(), refused.getMessage());
                    } else {
                        reply.fail(ResponseCode.SYSTEM_ERROR, cause.toString());
                    }
                });
    }

    private void describe(Reply reply) {
        SortedMap<String, String> members = raft.members();
        String leader = raft.leaderId().filter(members::containsKey).orElse("");
        StringBuilder peers = new StringBuilder();
        members.forEach((id, address) -> peers.append(id).append(':').append(address).append(';'));
        var header =
                new ControllerMetadataResponseHeader(
                        group,
                        leader,
                        members.getOrDefault(leader, ""),
                        raft.isLeading(),
                        peers.toString(),
                        raft.term(),
                        raft.isNewcomer());
        reply.succeed(header);
    }
}
