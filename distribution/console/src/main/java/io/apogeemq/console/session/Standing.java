package io.apogeemq.console.session;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.error.MqException;
import io.apogeemq.console.frame.Visitor.Reach;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.remoting.access.ClientAddresses;
import io.apogeemq.remoting.protocol.guard.AccessMode;
import io.apogeemq.remoting.protocol.guard.Identity;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * What the brokers make of one set of credentials, or of none.
 *
 * @param replies by broker name, of those that answered
 * @param reach the widest that one of them grants
 */
record Standing(Map<String, Reply> replies, Reach reach, boolean hasOldPassword) {

    static final Standing UNKNOWN = new Standing(Map.of(), Reach.ALL, false);

    /** Stands for the brokers if the NameServers refuse to name them. */
    private static final String NAME_SERVERS = "";

    /** What one broker says. */
    enum Reply {
        /** It takes no such requests. */
        REFUSED,
        /** It knows no users. */
        OPEN,
        /** It knows users, but takes this request from nobody in particular. */
        TOLERATED,
        /** It has verified the signature, but would let this user do more than the rules allow. */
        VERIFIED,
        /** It has verified the signature, and applies the rules. */
        HELD_TO_RULES,
        /** It has let the request pass but does not know it, like RocketMQ's. */
        PASSED
    }

    private record Told(String brokerName, Reply reply, Reach reach, boolean hasOldPassword) {}

    /** @param user empty for nobody */
    static Standing ask(AdminClient admin, Roster roster, String user) {
        try {
            List<Told> all =
                    roster.all()
                            .ask(it -> ask(admin, it.brokerName(), it.address(), user))
                            .values();
            return new Standing(
                    all.stream().collect(Collectors.toMap(Told::brokerName, Told::reply)),
                    all.stream().map(Told::reach).max(Comparator.naturalOrder()).orElse(Reach.ALL),
                    all.stream().anyMatch(Told::hasOldPassword));
        } catch (MqException e) {
            if (ClientAddresses.isRefusal(e.getMessage())) {
                return new Standing(Map.of(NAME_SERVERS, Reply.OPEN), Reach.ALL, false);
            }
            return Asked.isDenial(e)
                    ? new Standing(Map.of(NAME_SERVERS, Reply.REFUSED), Reach.OWN, false)
                    : UNKNOWN;
        }
    }

    /** Whether a NameServer answers, and lets anybody in. Without brokers, nothing else says if the cluster is open. */
    static boolean isOpenWithoutBrokers(AdminClient admin, Fanout fanout) {
        List<String> all = admin.connections().nameServers().addressList();
        var asked = Asked.each(fanout, all, it -> ask(admin, NAME_SERVERS, it, "").reply());
        List<Reply> replies = Asked.answers(asked).toList();
        return !replies.isEmpty() && !replies.contains(Reply.REFUSED);
    }

    boolean isKnown() {
        return !replies.isEmpty();
    }

    /** Of nobody's standing. */
    boolean requiresSignIn() {
        return replies.containsValue(Reply.REFUSED);
    }

    /** Of nobody's standing. */
    boolean knowsUsers() {
        return requiresSignIn() || replies.containsValue(Reply.TOLERATED);
    }

    /** Of a user's standing: whether a broker vouches for it, in words, or by letting it pass where it refuses an unsigned request. */
    boolean admitsUser(Standing nobody) {
        return replies.containsValue(Reply.HELD_TO_RULES)
                || replies.containsValue(Reply.VERIFIED)
                || replies.keySet().stream()
                        .anyMatch(
                                name ->
                                        replies.get(name) == Reply.PASSED
                                                && nobody.replies.get(name) == Reply.REFUSED);
    }

    /** Of a user's standing: whether the console gives it nothing that its rules do not. */
    boolean isHeldToRules() {
        return replies.values().stream()
                .allMatch(it -> it == Reply.HELD_TO_RULES || it == Reply.REFUSED);
    }

    private static Told ask(AdminClient admin, String name, String address, String user) {
        try {
            Identity told =
                    new Inspections(admin.connections(), AdminClient.DEFAULT_TIMEOUT)
                            .identity(address);
            Reply reply = reply(told, user);
            boolean hasAll = reply != Reply.HELD_TO_RULES || told.isSuperUser();
            return new Told(
                    name,
                    reply,
                    hasAll ? Reach.ALL : told.isLimited() ? Reach.OWN : Reach.CLUSTER,
                    told.hasOldPassword());
        } catch (BrokerRefusedException e) {
            if (ClientAddresses.isRefusal(e.getMessage())) { // the pages then show that refusal
                return new Told(name, Reply.OPEN, Reach.ALL, false);
            }
            if (Asked.isDenial(e)) {
                return new Told(name, Reply.REFUSED, Reach.OWN, false);
            }
            if (e.isUnsupported()) {
                return new Told(name, Reply.PASSED, Reach.ALL, false);
            }
            throw e;
        }
    }

    private static Reply reply(Identity told, String user) {
        boolean enforces = told.mode() == AccessMode.ENFORCING;
        if (told.mode() == AccessMode.OFF) {
            return Reply.OPEN;
        }
        if (user.isEmpty()) { // also at a white address, which is the console's and not its
            // visitors'
            return enforces ? Reply.REFUSED : Reply.TOLERATED;
        }
        if (!told.user().equals(user)) {
            return Reply.TOLERATED;
        }
        return enforces && !told.isWhiteAddress() ? Reply.HELD_TO_RULES : Reply.VERIFIED;
    }
}
