package io.apogeemq.namesrv.controller.raft;

import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;

/**
 * Lets a seed hold, drop and repeat each call between members. Held calls go on at the end of a round in any order, or at
 * once with another call for their receiver.
 *
 * <p>Threads: safe for any thread.
 */
final class Switchboard {
    private enum Link {
        OPEN,
        HELD,
        CUT
    }

    private static final List<Link> LINKS =
            List.of(Link.OPEN, Link.OPEN, Link.HELD, Link.HELD, Link.CUT);
    private static final int FATES = 30;
    private static final int DROPPED = 0;
    private static final int LATE = 1;
    private static final int REPEATED = 2;

    private record Call(String to, Runnable send) {}

    private final Random random;
    private final Map<List<String>, Link> links = new HashMap<>(); // by sender and receiver
    private final List<Call> held = new ArrayList<>();

    Switchboard(long seed) {
        random = new Random(seed);
    }

    synchronized void carry(String from, String to, RemotingCommand request, Runnable send) {
        if (request.code() != RequestCode.RAFT_MESSAGE) {
            send.run();
            return;
        }
        Link link =
                links.computeIfAbsent(
                        List.of(from, to), any -> LINKS.get(random.nextInt(LINKS.size())));
        int fate = random.nextInt(FATES);
        if (link == Link.CUT || fate == DROPPED) {
            return;
        }
        if (link == Link.OPEN && fate != LATE) {
            if (!isPreVote(request)) {
                release(to);
            }
            send.run();
        }
        if (link == Link.HELD || fate == LATE || fate == REPEATED) {
            held.add(new Call(to, send));
        }
    }

    /** A pre-vote changes nothing, so no call can race with it. */
    private static boolean isPreVote(RemotingCommand request) {
        try {
            return RequestVoteRequestProto.parseFrom(request.bodyBytes()).getPreVote();
        } catch (IOException anotherCall) {
            return false;
        }
    }

    private void release(String to) {
        List<Call> calls =
                held.stream()
                        .filter(it -> it.to().equals(to))
                        .collect(Collectors.toCollection(ArrayList::new));
        held.removeAll(calls);
        Collections.shuffle(calls, random);
        calls.forEach(it -> it.send().run());
    }

    /** Releases all calls, and draws the links anew. */
    synchronized void endRound() {
        held.stream().map(Call::to).distinct().toList().forEach(this::release);
        links.clear();
    }
}
