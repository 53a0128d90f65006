package io.apogeemq.namesrv.controller.raft;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What a controller says about itself: the JSON response to CONTROLLER_STATUS (30022).
 *
 * @param origin see {@link GroupIdentity}
 * @param members addresses by id of its group
 * @param listed addresses by id in its settings
 * @param committedTerm of the last entry that it knows to be committed; 0 if it names none
 */
record PeerStatus(
        String group,
        String id,
        String origin,
        @Wire.Name("newcomer") boolean isNewcomer,
        Map<String, String> members,
        Map<String, String> listed,
        @Wire.Name("leading") @Wire.Default boolean isLeading,
        @Wire.Default long committedTerm,
        @Wire.Default long committedIndex)
        implements BoundBody {

    /** A controller of an older release: it runs, but does not know the request. */
    static final PeerStatus UNSUPPORTED =
            new PeerStatus("", "", "", true, Map.of(), Map.of(), false, 0, 0);

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** Asks all at once and waits. Those that don't answer are left out. */
    static Map<String, PeerStatus> ask(Caller client, Map<String, String> addresses) {
        Map<String, PeerStatus> answers = new ConcurrentHashMap<>();
        List<CompletableFuture<Void>> calls = new ArrayList<>();
        for (Map.Entry<String, String> peer : addresses.entrySet()) {
            calls.add(
                    ask(client, peer.getValue(), TIMEOUT)
                            .thenAccept(status -> answers.put(peer.getKey(), status))
                            .exceptionally(noAnswer -> null));
        }
        calls.forEach(CompletableFuture::join);
        return answers;
    }

    static CompletableFuture<PeerStatus> ask(Caller client, String address, Duration timeout) {
        var request = RemotingCommand.request(RequestCode.CONTROLLER_STATUS, CommandHeader.EMPTY);
        return client.call(address, request, timeout).thenApply(PeerStatus::read);
    }

    private static PeerStatus read(RemotingCommand response) {
        try {
            if (ResponseCode.isUnsupported(response.code(), response.remark())) {
                return UNSUPPORTED;
            }
            if (response.code() != ResponseCode.SUCCESS) {
                throw new RequestRefused(response.code(), response.remark());
            }
            JsonObject in = WireJson.object(response.bodyBytes());
            return new PeerStatus(
                    in.requireString("group"),
                    in.requireString("id"),
                    in.requireString("origin"),
                    in.booleanOr("newcomer", true),
                    in.objectOrEmpty("members").toTexts(),
                    in.objectOrEmpty("listed").toTexts(),
                    in.booleanOr("leading", false),
                    in.longOr("committedTerm", 0),
                    in.longOr("committedIndex", 0));
        } finally {
            response.release();
        }
    }
}
