package io.apogeemq.broker.access;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.common.access.Rule;
import io.apogeemq.remoting.access.Administrator;
import io.apogeemq.remoting.access.AdministratorReport;
import io.apogeemq.remoting.access.KeyRing;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.server.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Both ends of GET_NEWER_USERS (30116), by which a broker learns the changes of users that it has missed.
 *
 * <p>Threads: admin.
 */
final class NewerUsers {
    private static final Logger log = LoggerFactory.getLogger(NewerUsers.class);

    /**
     * One name as another broker has it.
     *
     * @param superVersion see {@link Administrator}; 0 if it has none
     * @param user empty if it is deleted
     */
    record Offer(
            UserVersion version, long superVersion, boolean hasTombstone, Optional<StoredUser> user)
            implements BoundBody {}

    /**
     * The body of a request. Without one, no users are sent.
     *
     * @param versions of all names that the asker has or had
     * @param isEmpty it also wants the users that have no version
     * @param inTouchMillis for how long commands have been able to change it
     */
    record Question(List<UserVersion> versions, boolean isEmpty, long inTouchMillis)
            implements BoundBody {}

    /**
     * The body of a response.
     *
     * @param highestVersion of all names
     * @param isWaiting this broker has not got the cluster's users yet
     */
    record Answer(List<Offer> users, long highestVersion, boolean isWaiting) implements BoundBody {
        /** Stands for the answer of a broker that does not know the request, or refuses this one. */
        static final Answer NOTHING = new Answer(List.of(), 0, false);
    }

    private final FeatureHost host;
    private final UserDirectory directory;
    private final UserSources outside;
    private final UserGate gate;
    private final KeyRing serversKeys; // two sets may have different key files
    private final UserTable.Content atBeginning; // of this role
    private final long beganNanos;

    NewerUsers(FeatureHost host, UserDirectory directory, UserSources outside, UserGate gate) {
        this.host = host;
        this.directory = directory;
        this.outside = outside;
        this.gate = gate;
        this.serversKeys = AdministratorReport.keysOf(host.guard().config());
        this.atBeginning = directory.view().table();
        this.beganNanos = host.clock().nanoTime();
    }

    byte[] question(Duration inTouch) {
        UserTable.Content table = directory.view().table();
        List<UserVersion> versions = table.names().stream().map(table::versionOf).toList();
        return new Question(versions, atBeginning.isEmpty(), inTouch.toMillis()).toJson();
    }

    void serve(RemotingCommand request, Reply reply) {
        UserTable.Content table = directory.view().table();
        byte[] body = request.bodyBytes();
        if (!host.guard().config().isEnabled() || host.live().isAccessLogOnly()) {
            reply.succeedWith(Answer.NOTHING); // anybody could have asked, or stored a user
            return;
        }
        long highest = table.changes().values().mapToLong(UserVersion::highest).max().orElse(0);
        List<Offer> offers =
                body.length == 0 ? List.of() : offers(table, WireJson.read(body, Question.class));
        reply.succeedWith(new Answer(offers, highest, !gate.isOpen()));
    }

    private List<Offer> offers(UserTable.Content table, Question question) {
        Map<String, UserVersion> theirs = new HashMap<>();
        question.versions().forEach(it -> theirs.put(it.name(), it));
        // A command that could have reached the asker has left it out on purpose.
        long ageMillis = Duration.ofNanos(host.clock().nanoTime() - beganNanos).toMillis();
        UserTable.Content missed = question.inTouchMillis() > ageMillis ? atBeginning : table;
        List<Offer> offers = new ArrayList<>();
        for (String name : missed.names()) {
            UserVersion their = theirs.getOrDefault(name, UserVersion.none(name));
            boolean isWanted =
                    (question.isEmpty() && !theirs.containsKey(name))
                            || missed.versionOf(name).hasNewsFor(their);
            if (isWanted && table.row(name).filter(UserTable.Row::isLocked).isEmpty()) {
                offers.add(offer(table, name));
            }
        }
        return offers;
    }

    private Offer offer(UserTable.Content table, String name) {
        return new Offer(
                table.versionOf(name),
                table.versions().getOrDefault(name, 0L),
                table.tombstones().contains(name),
                table.row(name).map(this::forTheWay));
    }

    private StoredUser forTheWay(UserTable.Row row) {
        return serversKeys.canSeal()
                ? row.stored().withSealed(serversKeys.seal(row.user().name(), row.user().secrets()))
                : row.stored();
    }

    /** The entries that give the table what is newer in an answer. */
    List<StateEntry> missedBy(UserTable.Content table, Answer answer) {
        Set<String> known = table.names();
        return answer.users().stream().flatMap(it -> merge(table, known, it).stream()).toList();
    }

    private List<StateEntry> merge(UserTable.Content table, Set<String> known, Offer offer) {
        UserVersion theirs = offer.version();
        String name = theirs.name();
        boolean isUnknown = atBeginning.isEmpty() && !known.contains(name);
        UserVersion own = table.versionOf(name);
        Optional<StoredUser> old = table.row(name).map(UserTable.Row::stored);
        boolean takesAccount =
                (isUnknown || theirs.account() > own.account())
                        && offer.superVersion() >= table.versions().getOrDefault(name, 0L);
        boolean takesRules = old.isEmpty() || theirs.rules() > own.rules();
        var merged =
                new UserVersion(
                        name,
                        takesAccount ? theirs.account() : own.account(),
                        Math.max(theirs.rules(), own.rules()));
        List<Rule> rules =
                (takesRules ? offer.user() : old).map(StoredUser::rules).orElse(List.of());
        if (!takesAccount) {
            return old.isPresent() && takesRules
                    ? UserTable.dated(List.of(UserTable.entry(old.get().withRules(rules))), merged)
                    : List.of();
        }
        if (offer.user().isEmpty()) {
            boolean couldReturn =
                    offer.hasTombstone()
                            || outside.defines(name)
                            || table.tombstones().contains(name);
            List<StateEntry> deletion =
                    offer.superVersion() > 0
                            ? UserTable.deletion(name, offer.superVersion())
                            : List.of(
                                    couldReturn
                                            ? UserTable.tombstone(name)
                                            : UserTable.removal(name));
            return UserTable.dated(deletion, merged);
        }
        return sealedHere(offer.user().get())
                .map(it -> UserTable.entry(it.withRules(rules), offer.superVersion()))
                .map(it -> UserTable.dated(List.of(it), merged))
                .orElse(List.of());
    }

    private Optional<StoredUser> sealedHere(StoredUser user) {
        Optional<StoredUser> sealed =
                serversKeys
                        .open(user.name(), user.sealed())
                        .or(() -> outside.keys().open(user.name(), user.sealed()))
                        .filter(any -> outside.keys().canSeal())
                        .map(it -> user.withSealed(outside.keys().seal(user.name(), it.secrets())));
        if (sealed.isEmpty()) {
            log.warn(
                    "a newer password of another replica set can't be read, repeat the change user={}",
                    user.name());
        }
        return sealed;
    }
}
