package io.apogeemq.namesrv.controller.raft;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.BoundBody;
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
 * @param isChanging whether it knows of a change of members that is not committed
 */
record PeerStatus(
        String group,
        String id,
        String origin,
        @Wire.Name("newcomer") @Wire.Default(flag = true) boolean isNewcomer,
        Map<String, String> members,
        Map<String, String> listed,
        @Wire.Name("leading") @Wire.Default boolean isLeading,
        @Wire.Default long committedTerm,
        @Wire.Default long committedIndex,
        @Wire.Name("changing") @Wire.Default boolean isChanging)
        implements BoundBody {

    /** A server that is none of our controllers: it runs, but does not know the request. */
    static final PeerStatus UNSUPPORTED =
            new PeerStatus("", "", "", true, Map.of(), Map.of(), false, 0, 0, false);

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
        var request = RemotingCommand.request(RequestCode.CONTROLLER_STATUS);
        return client.ask(address, request, timeout).thenApply(PeerStatus::read);
    }

    private static PeerStatus read(Response response) {
        return response.isUnsupported()
                ? UNSUPPORTED
                : response.requireSuccess().bodyAs(PeerStatus.class);
    }
}
