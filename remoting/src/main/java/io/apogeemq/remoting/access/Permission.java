package io.apogeemq.remoting.access;

import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.ResourceType;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.guard.OnlyVisible;
import java.util.List;
import java.util.function.Predicate;

/**
 * What the sender of a request must be allowed to do. Every request of a server is declared with one.
 *
 * <pre>
 * Permission.topic(GET)                                   the topic in the field "topic"
 * Permission.group("consumerGroup", SUB).and(topic(SUB))
 * Permission.using("Sub on each queue's topic", check)    names that are in the body
 * </pre>
 *
 * Of several actions any one is enough. If the first creates, updates or deletes, the request is a
 * change: it is written to the audit log, and {@code adminAddresses} limits it. What only the handler
 * finds out, such as the topic of a stored message, it checks with {@code Reply.rights()}.
 *
 * <p>Threads: immutable.
 */
public final class Permission {
    /** Requires the rights for what a request names. Never blocks. */
    @FunctionalInterface
    public interface Check {
        void check(RemotingCommand request, Rights rights);
    }

    /** From the most open to the most closed. */
    enum Kind {
        /** Not checked at all. */
        PUBLIC,
        /** Sends, consumes or reads. */
        USE,
        /** Limited by {@code adminAddresses}. */
        RESTRICTED,
        /** Also written to the audit log. */
        CHANGE
    }

    private static final Check NOTHING = (request, rights) -> {};

    /** No signature is needed, and none is looked at. */
    public static final Permission ANYBODY = new Permission(Kind.PUBLIC, "nothing", NOTHING);

    /** Any user with a valid signature. */
    public static final Permission ANY_USER = using("any user", NOTHING);

    /** A change that only super users make. */
    public static final Permission SUPER_USER =
            changing("super user", (request, rights) -> rights.requireSuperUser());

    /** Another server of the cluster; a super user may stand in for it. */
    public static final Permission SERVER =
            new Permission(Kind.RESTRICTED, "server", (request, rights) -> rights.requireServer())
                    .openToServers();

    private final Kind kind;
    private final String text;
    private final Check check;
    private final boolean isForServers;
    private final Exceptional exceptional; // null: none

    /** The permission of some requests with this code. */
    private record Exceptional(Predicate<RemotingCommand> applies, Permission permission) {}

    private Permission(Kind kind, String text, Check check) {
        this(kind, text, check, false, null);
    }

    private Permission(
            Kind kind, String text, Check check, boolean isForServers, Exceptional exceptional) {
        this.kind = kind;
        this.text = text;
        this.check = check;
        this.isForServers = isForServers;
        this.exceptional = exceptional;
    }

    /** Sends, consumes or reads; the text goes into the manual. */
    public static Permission using(String text, Check check) {
        return new Permission(Kind.USE, text, check);
    }

    /** Changes topics, groups, settings or the like; the text goes into the manual. */
    public static Permission changing(String text, Check check) {
        return new Permission(Kind.CHANGE, text, check);
    }

    /** An action on the whole cluster. */
    public static Permission cluster(Action... anyOf) {
        List<Action> actions = List.of(anyOf);
        return on("the cluster", actions, (request, rights) -> rights.requireCluster(actions));
    }

    /** An action on the topic in the field {@code topic}; without a name, on all topics. */
    public static Permission topic(Action... anyOf) {
        List<Action> actions = List.of(anyOf);
        return on(
                "the topic",
                actions,
                (request, rights) -> rights.requireTopic(name(request, "topic"), actions));
    }

    /** An action on the group in this field; without a name, on all groups. */
    public static Permission group(String field, Action... anyOf) {
        List<Action> actions = List.of(anyOf);
        return on(
                "the group",
                actions,
                (request, rights) -> rights.requireGroup(name(request, field), actions));
    }

    /** Sub on the group in the field {@code consumerGroup}, and on the topic. */
    public static Permission consuming() {
        return using(
                "Sub on the group, and Sub on the topic",
                (request, rights) ->
                        rights.requireConsuming(
                                name(request, "consumerGroup"), name(request, "topic")));
    }

    /**
     * Actions on the topic of a message that is found by its offset. Only the handler can check that:
     * {@link Rights#requireStored}.
     */
    public static Permission ofMessage(String actions) {
        return using(actions + " on the topic of the stored message", NOTHING);
    }

    /** Any user may ask, and the handler leaves out what is beyond its {@link Sight}. */
    public static final Permission WITHIN_SIGHT =
            using(
                    "any user, who sees only its own topics and groups without Get on the cluster",
                    NOTHING);

    /** Shows all topics, or all groups. */
    public static Permission listing(ResourceType type) {
        return using(
                "List on all %s, or Get on the cluster"
                        .formatted(type == ResourceType.TOPIC ? "topics" : "groups"),
                (request, rights) -> rights.requireListing(type));
    }

    private static Permission on(String what, List<Action> actions, Check check) {
        boolean isChange =
                List.of(Action.CREATE, Action.UPDATE, Action.DELETE).contains(actions.get(0));
        return new Permission(
                isChange ? Kind.CHANGE : Kind.USE, Rights.text(actions) + " on " + what, check);
    }

    private static String name(RemotingCommand request, String field) {
        return request.fields().stringOr(field, "");
    }

    /** Both this and the other. */
    public Permission and(Permission other) {
        requirePlain();
        other.requirePlain();
        return new Permission(
                kind.compareTo(other.kind) > 0 ? kind : other.kind,
                text + ", and " + other.text,
                (request, rights) -> {
                    check.check(request, rights);
                    other.check.check(request, rights);
                });
    }

    /** The same with another text for the manual. */
    public Permission describedAs(String other) {
        return new Permission(kind, other, check, isForServers, exceptional);
    }

    /** The same for a request that changes nothing: it is left out of the audit log. */
    public Permission reading() {
        requirePlain();
        return new Permission(kind == Kind.CHANGE ? Kind.RESTRICTED : kind, text, check);
    }

    /** The same for a request that is written to the audit log. */
    public Permission changing() {
        return new Permission(Kind.CHANGE, text, check, isForServers, exceptional);
    }

    /** The same, but any user may ask for {@link OnlyVisible}. The handler then uses {@link Rights#sightIn}. */
    public Permission orVisiblePart() {
        requirePlain();
        return new Permission(
                kind,
                text + "; for its own part, any user",
                (request, rights) -> {
                    if (!OnlyVisible.isAskedIn(request)) {
                        check.check(request, rights);
                    }
                });
    }

    /** The same, but servers that can't sign may ask, too. */
    public Permission orServer() {
        requirePlain();
        return new Permission(kind, text + "; or server", check).openToServers();
    }

    private Permission openToServers() {
        return new Permission(kind, text, check, true, null);
    }

    /**
     * The same, except for some requests: for a code that both shows and changes.
     *
     * @param when completes "Get on the cluster; ...: Update on the cluster"
     */
    public Permission except(String when, Predicate<RemotingCommand> applies, Permission other) {
        requirePlain();
        other.requirePlain();
        return new Permission(
                kind,
                text + "; " + when + ": " + other.text,
                check,
                isForServers,
                new Exceptional(applies, other));
    }

    private void requirePlain() {
        if (isForServers || exceptional != null) {
            throw new IllegalStateException("'" + text + "' can't be combined any further");
        }
    }

    /** Whether requests with this permission get a line in the audit log. */
    public boolean isChange() {
        return kind == Kind.CHANGE;
    }

    /** Whether {@code adminAddresses} limits some or all requests with this permission. */
    public boolean isAdministrative() {
        return isRestricted() || (exceptional != null && exceptional.permission.isRestricted());
    }

    /** Whether it is {@link #SERVER}, or made from that. */
    public boolean isOnlyForServers() {
        return isForServers && isRestricted();
    }

    boolean isConditional() {
        return exceptional != null;
    }

    /** The permission that this request needs. */
    Permission of(RemotingCommand request) {
        return exceptional != null && exceptional.applies.test(request)
                ? exceptional.permission
                : this;
    }

    Kind kind() {
        return kind;
    }

    boolean isRestricted() {
        return kind == Kind.RESTRICTED || kind == Kind.CHANGE;
    }

    boolean isForServers() {
        return isForServers;
    }

    void check(RemotingCommand request, Rights rights) {
        check.check(request, rights);
    }

    /** As the manual shows it. */
    @Override
    public String toString() {
        return text;
    }
}
