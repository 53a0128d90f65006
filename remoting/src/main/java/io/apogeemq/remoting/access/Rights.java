package io.apogeemq.remoting.access;

import io.apogeemq.common.access.AccessRules;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.ResourceType;
import io.apogeemq.common.access.User;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.Sender.Proof;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.protocol.Forwarded;
import io.apogeemq.remoting.protocol.guard.OnlyVisible;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What the sender of one request may do. Every question is put to the current rules, so whoever
 * keeps this, like a waiting pull, learns that the user was revoked meanwhile.
 *
 * <pre>
 * topic                                       is ruled by
 * %RETRY%group                                the group; Pub counts as Sub
 * %RETRY%group+topic                          the group and the topic
 * holds messages of other topics, or tables   super users alone read or write its messages
 * any other, also %DLQ%group and traces       its own name
 * empty                                       the rules for all topics
 * </pre>
 *
 * <p>Errors: {@code require} methods throw {@code RequestRefused}, or only log in that mode.
 *
 * <p>Threads: safe for any thread; the notes on a change are made by its handler.
 *
 * <p>Hot path: a question that is answered with yes allocates nothing, except about a retry topic.
 */
public final class Rights {
    public static final List<Action> PUB = List.of(Action.PUB);
    public static final List<Action> SUB = List.of(Action.SUB);
    private static final List<Action> READ = List.of(Action.SUB, Action.GET);
    private static final List<Action> SHOW = List.of(Action.LIST, Action.GET);
    private static final List<Action> GET = List.of(Action.GET);
    private static final List<Action> ANY = List.of(Action.values());

    /** Of a request that nobody checks. */
    public static final Rights ALL =
            new Rights(null, Sender.nameless(Proof.NOT_ASKED, null, false), 0, null, null);

    private static final String ALL_NAMES = "*";
    private static final String VALID_PASSWORD =
            "to be an enabled user, and to sign with its present password";
    private static final Set<String> INTERNAL_TOPICS =
            Set.of(
                    TopicName.SCHEDULE,
                    TopicName.TRANSACTION_HALF,
                    TopicName.TRANSACTION_OP,
                    TopicName.TRANSACTION_CHECK_EXHAUSTED);

    private final Guard.Latest latest;
    private final Sender sender;
    private final int code;
    private final Permission permission;
    private final AuditLog.Change change; // null: not in the audit log

    Rights(
            Guard.Latest latest,
            Sender sender,
            int code,
            Permission permission,
            AuditLog.Change change) {
        this.latest = latest;
        this.sender = sender;
        this.code = code;
        this.permission = permission;
        this.change = change;
    }

    private Guard guard() {
        return latest.guard;
    }

    /** Checks the permission that the request was declared with. */
    public void check(RemotingCommand request) {
        if (permission == null || isPublic()) {
            return;
        }
        if (!isUnlimited()) {
            requireCurrent();
            permission.check(request, this);
        } else if (change != null) {
            noteNames(request);
        }
    }

    private void noteNames(RemotingCommand request) {
        try {
            permission.check(request, this);
        } catch (RuntimeException e) {
            // The request is malformed, which its handler reports as it does without an audit log.
        }
    }

    /** Tells the audit log how the request ended. */
    public void answered(RemotingCommand response) {
        if (change != null) {
            change.end(response.code(), response.remark());
        }
    }

    /** Adds a detail, never a secret, to the line that a change has in the audit log. */
    public void note(String name, String value) {
        if (change != null) {
            change.note(name, value);
        }
    }

    /** Adds the settings that the change gives to a topic or a group, as far as they are new. */
    public void noteValues(String subject, Optional<JsonBody> before, JsonBody after) {
        if (change != null) {
            change.noteValues(subject, before.orElse(out -> out.beginObject().endObject()), after);
        }
    }

    /** A dry run needs the rights of its change, but has no line in the audit log. */
    public void noteDryRun(boolean isDryRun) {
        if (change != null && isDryRun) {
            change.markAsDryRun();
        }
    }

    /** The sender at this address, for another server that is to check the same request. */
    public Forwarded forwarded(InetAddress from) {
        return sender.secret() == null
                ? new Forwarded(from.getHostAddress(), user(), "", "")
                : Forwarded.signed(
                        from.getHostAddress(),
                        user(),
                        sender.secret().reveal(),
                        guard().nowMillis());
    }

    /** Whether the servers' secret has signed the request. */
    public boolean isServer() {
        return sender.proof() == Proof.SERVER;
    }

    /** The name of the user or server; empty if there is none. */
    public String user() {
        return sender.name();
    }

    /** Whether the request has passed under an exception that needs no right. */
    public boolean isPublic() {
        return sender.proof() == Proof.NONE;
    }

    Sender sender() {
        return sender;
    }

    /** Whether no rule limits the sender. That holds for everybody while access control is off. */
    public boolean isSuperUser() {
        return isUnlimited() || isSuper(current());
    }

    /** Whether a signature or an address has let the sender in, and not a setting that admits all. */
    public boolean isProven() {
        return switch (sender.proof()) {
            case NONE, NOT_ASKED, TOLERATED -> false;
            case SERVER, SERVER_ADDRESS, USER, WHITE_ADDRESS -> true;
        };
    }

    /** Whether the sender is this user or a super user. An empty name is nobody's. */
    public boolean isOrOversees(String user) {
        return isSuperUser() || (!user.isEmpty() && user.equals(user()));
    }

    /** Whether a super user has signed. No address and no setting stands in for that. */
    public boolean isSignedBySuperUser() {
        return sender.proof() == Proof.USER && sender.secret() != null && isSuper(current());
    }

    /** Whether the sender has shown a password. */
    public boolean isSigned() {
        return sender.secret() != null;
    }

    /** Whether the user has been deleted or disabled since, or has lost the secret. */
    public boolean isRevoked() {
        return !isUnlimited() && !guard().tolerates(sender.address()) && current() == null;
    }

    // ---- topics and groups

    public void requireTopic(String topic, List<Action> anyOf) {
        note("topic", topic);
        if (!allowsTopic(topic, anyOf)) {
            deny(anyOf, "topic", topic);
        }
    }

    /** For a name that has two readings. A refusal names the first. */
    public void requireEitherTopic(String topic, String other, List<Action> anyOf) {
        if (!allowsTopic(other, anyOf)) {
            requireTopic(topic, anyOf);
        }
    }

    public void requireGroup(String group, List<Action> anyOf) {
        note("group", group);
        if (!allows(ResourceType.GROUP, group, anyOf)) {
            deny(anyOf, "group", group);
        }
    }

    /** Sub on both. Tools read topics in the name of one group, which needs no rule. */
    public void requireConsuming(String group, String topic) {
        if (group.equals(GroupName.TOOLS_CONSUMER)) {
            requireTopic(topic, SUB);
            noteRead(topic);
        } else {
            requireGroup(group, SUB);
            requireTopic(topic, SUB);
        }
    }

    /** Whether a check must be repeated after a read: a light queue gets its parent with its first message. */
    public static boolean dependOnMessagesOf(String topic) {
        return LightQueueName.isLight(topic);
    }

    /** Sub or Get, to see the messages of a topic without consuming them. */
    public void requireReading(String topic) {
        requireTopic(topic, isInternal(topic) ? SUB : READ);
        noteRead(topic);
    }

    /** Tells the audit log that a tool gets or searches messages of this topic; empty: of all that it may read. */
    public void noteRead(String topic) {
        if (latest != null && !isServer()) {
            guard().noteRead(sender, code, topic.isEmpty() ? ALL_NAMES : topic);
        }
    }

    /** The same for a message that was found by its offset. */
    public void requireReadingStored(String topic) {
        requireStored(topic, isInternal(topic) ? SUB : READ);
        noteRead(topic);
    }

    /** For the topic of a message that was found by its offset. The refusal does not name it. */
    public void requireStored(String topic, List<Action> anyOf) {
        note("topic", topic);
        if (!allowsTopic(topic, anyOf) && isWorthTelling(anyOf, topic)) {
            guard().deny(
                            sender,
                            code,
                            permission,
                            needs(anyOf, "topic", topic),
                            text(anyOf) + " on the topic of that message");
        }
    }

    /** Whether the sender may still be handed a message of this topic; logs nothing. */
    public boolean mayUse(String topic, List<Action> anyOf) {
        return allowsTopic(topic, anyOf) || guard().tolerates(sender.address());
    }

    /** Whether {@link #requireReading} would pass; logs nothing. */
    public boolean mayRead(String topic) {
        return mayUse(topic, isInternal(topic) ? SUB : READ);
    }

    /** Whether the sender may still be a member of this group; logs nothing. */
    public boolean mayJoin(String group) {
        return allows(ResourceType.GROUP, group, SUB) || guard().tolerates(sender.address());
    }

    public void requireCluster(List<Action> anyOf) {
        if (!isUnlimited() && !allows(ResourceType.CLUSTER, guard().cluster(), anyOf)) {
            deny(anyOf, "cluster", guard().cluster());
        }
    }

    /** List on all topics or groups, or Get on the cluster. */
    public void requireListing(ResourceType type) {
        if (!allows(type, "", SHOW) && !allows(ResourceType.CLUSTER, guard().cluster(), SHOW)) {
            deny(List.of(Action.LIST), type == ResourceType.TOPIC ? "topic" : "group", "");
        }
    }

    /** What lists may show. */
    public Sight sight() {
        if (isUnlimited()
                || guard().tolerates(sender.address())
                || allows(ResourceType.CLUSTER, guard().cluster(), GET)) {
            return Sight.WHOLE;
        }
        boolean listsAll = allows(ResourceType.CLUSTER, guard().cluster(), SHOW);
        return new Sight(
                false,
                topic -> listsAll || allowsTopic(topic, ANY),
                group -> listsAll || allows(ResourceType.GROUP, group, ANY));
    }

    /** The same for a request of RocketMQ's, which shows all unless it asks for {@link OnlyVisible}. */
    public Sight sightIn(RemotingCommand request) {
        return OnlyVisible.isAskedIn(request) ? sight() : Sight.WHOLE;
    }

    // ---- beyond rules

    public void requireSuperUser() {
        if (!isSuperUser()) {
            deny("to be a super user");
        }
    }

    /** For a request about one user, which that user may sign too. */
    public void requireSuperUserOr(String user) {
        if (sender.secret() == null || !isOrOversees(user)) {
            requireSuperUser();
        }
    }

    /** Whether the signature is that of the password which a rotation replaces. */
    public boolean hasOldPassword() {
        return sender.hasOldPassword();
    }

    void requireServer() {
        if (!isSuperUser()) {
            deny("to be a server: sign with " + AccessKeys.INNER_CREDENTIALS);
        }
    }

    private void requireCurrent() {
        if (current() == null) {
            deny(VALID_PASSWORD);
        }
    }

    // ---- decisions

    private boolean allowsTopic(String topic, List<Action> anyOf) {
        if (isUnlimited()) {
            return true;
        }
        if (TopicName.isRetry(topic)) {
            return allowsRetries(topic.substring(TopicName.RETRY_PREFIX.length()), anyOf);
        }
        if (TopicName.isDeadLetter(topic)
                && anyOf.equals(List.of(Action.DELETE))
                && allows(
                        ResourceType.GROUP,
                        topic.substring(TopicName.DEAD_LETTER_PREFIX.length()),
                        anyOf)) {
            return true; // or a group's deletion would fail halfway
        }
        if (isInternal(topic) && guard().authorizes(code) && isAboutMessages(anyOf)) {
            return isSuperUser();
        }
        if (LightQueueName.isLight(topic)) {
            String parent = guard().parentOf(topic);
            if (!parent.isEmpty()) {
                return allows(ResourceType.TOPIC, parent, anyOf);
            }
            if (anyOf.contains(Action.SUB)) { // any user may wait for its first message
                return current() != null;
            }
        }
        return allows(ResourceType.TOPIC, topic, anyOf);
    }

    private boolean allowsRetries(String name, List<Action> anyOf) {
        List<Action> actions = anyOf.equals(PUB) ? SUB : anyOf;
        int plus = name.indexOf('+');
        return plus < 0
                ? allows(ResourceType.GROUP, name, actions)
                : allows(ResourceType.GROUP, name.substring(0, plus), actions)
                        && allows(ResourceType.TOPIC, name.substring(plus + 1), actions);
    }

    /** Whether only super users read and write the messages of this topic. */
    public static boolean isInternal(String topic) {
        return topic.startsWith(TopicName.SYSTEM_PREFIX) || INTERNAL_TOPICS.contains(topic);
    }

    private static boolean isAboutMessages(List<Action> anyOf) {
        return anyOf.equals(SUB) || anyOf.equals(PUB);
    }

    private boolean allows(ResourceType type, String name, List<Action> anyOf) {
        if (isUnlimited()) {
            return true;
        }
        AccessRules rules = guard().rules();
        User user = sender.userIn(rules);
        if (user == null || !guard().authorizes(code)) {
            return user != null;
        }
        String resource = name.isEmpty() ? ALL_NAMES : name;
        for (int i = 0; i < anyOf.size(); i++) {
            if (rules.allows(user, anyOf.get(i), type, resource, sender.address())) {
                return true;
            }
        }
        return false;
    }

    private boolean isUnlimited() {
        return switch (sender.proof()) {
            case NONE -> false;
            case NOT_ASKED, SERVER, SERVER_ADDRESS -> true;
            case TOLERATED -> guard().tolerates(sender.address());
            case USER, WHITE_ADDRESS -> guard().rules().whiteAddresses().contains(sender.address());
        };
    }

    private User current() {
        return sender.userIn(guard().rules());
    }

    private static boolean isSuper(User user) {
        return user != null && user.isSuper();
    }

    // ---- refusals

    private void deny(List<Action> anyOf, String type, String name) {
        if (isWorthTelling(anyOf, name)) {
            // A waiting request may have lost its password, and no right.
            deny(
                    current() == null && !sender.name().isEmpty()
                            ? VALID_PASSWORD
                            : needs(anyOf, type, name));
        }
    }

    /** A client that would be refused may send at full speed in log-only mode: that builds no texts. */
    private boolean isWorthTelling(List<Action> anyOf, String name) {
        return !guard().tolerates(sender.address())
                || permission.isRestricted()
                || guard().isNews(sender, code, 31 * anyOf.get(0).ordinal() + name.hashCode());
    }

    private void deny(String needs) {
        guard().deny(sender, code, permission, needs, needs);
    }

    private static String needs(List<Action> anyOf, String type, String name) {
        if (type.equals("topic") && isInternal(name) && isAboutMessages(anyOf)) {
            return "to be a super user for the internal topic " + AuditLog.quoted(name);
        }
        if (type.equals("topic") && LightQueueName.isLight(name)) {
            return text(anyOf) + " on the parent topic of " + AuditLog.quoted(name);
        }
        if (type.equals("topic") && TopicName.isRetry(name)) {
            String group = name.substring(TopicName.RETRY_PREFIX.length());
            return needs(anyOf.equals(PUB) ? SUB : anyOf, "group", group);
        }
        return text(anyOf)
                + " on "
                + (name.isEmpty() ? "all " + type + "s" : type + " " + AuditLog.quoted(name));
    }

    /** Like {@code Sub or Get}. */
    static String text(List<Action> anyOf) {
        return anyOf.stream().map(Action::toString).collect(Collectors.joining(" or "));
    }
}
