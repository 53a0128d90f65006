package io.apogeemq.console.user;

import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.operations.user.OldPasswordUse;
import io.apogeemq.admin.operations.user.UserEdit;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.AddressSet;
import io.apogeemq.common.access.Decision;
import io.apogeemq.common.access.PolicyType;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.User;
import io.apogeemq.common.access.UserType;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.console.api.Default;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.api.Required;
import io.apogeemq.console.change.Changes;
import io.apogeemq.console.change.Outcome;
import io.apogeemq.console.frame.Call;
import io.apogeemq.console.frame.Link;
import io.apogeemq.console.frame.Site;
import io.apogeemq.console.roster.Lineup;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.http.HttpError;
import io.apogeemq.remoting.protocol.user.UserInfo;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Creates, changes and deletes users and their rules. */
public final class UserChanges {
    /** A password, which no text of an input shows. */
    public record Password(@Doc("Only in the body of the request") String password) {
        private Optional<Secret> read(Call call) {
            if (call.request().query().asMap().containsKey("password")) {
                throw new HttpError(400, call.ui().t("user.password.inUrl"));
            }
            if (password.equals(Secret.MASK)) { // a broker reads it as "no change"
                throw new HttpError(400, call.ui().t("user.password.needed"));
            }
            return Optional.of(password).filter(it -> !it.isEmpty()).map(Secret::of);
        }

        @Override
        public String toString() {
            return Secret.MASK;
        }
    }

    /** A user to create on every master of a cluster. It has no rules yet. */
    public record Creation(
            @Required String user,
            Password password,
            @Default("normal") UserType type,
            @Doc("Needed if there are several") String cluster,
            @Doc("Go on although a broker is missing") boolean partial)
            implements Site.Creating {
        @Override
        public String name() {
            return user;
        }
    }

    /** What to change in a user. What is absent stays as it is. */
    public record Edit(
            String user,
            Password password,
            Optional<UserType> type,
            Optional<Boolean> enabled,
            @Doc("start keeps the present password valid beside the new one, until finish")
                    UserEdit.Rotation rotation,
            @Doc("Finish only if no client has used the old password for a minute")
                    boolean whenUnused,
            @Doc("Go on although a broker is missing") boolean partial) {}

    /** A user to delete with its rules. */
    public record Deletion(
            String user,
            @Doc("The name again") @Required String confirm,
            @Doc("Go on although a broker is missing") boolean partial) {}

    /** The rules of a user for one resource. */
    public record Scope(
            String user,
            @Required @Doc("Such as Topic:orders, Group:billing-* or *") String resource,
            @Doc("It counts only if no other rule matches") boolean fallback,
            @Doc("Go on although a broker is missing") boolean partial) {
        private PolicyType policy() {
            return fallback ? PolicyType.DEFAULT : PolicyType.CUSTOM;
        }
    }

    /** A rule to add. */
    public record Addition(
            Scope scope,
            @Required @Doc("Pub, Sub, Create, Update, Delete, Get, List or All")
                    List<String> actions,
            @Default("allow") Decision decision,
            @Doc("Separated by commas; by default any address") String sourceIps,
            @Doc("Go on although the user has another rule for this resource") boolean replace) {}

    private final AdminClient admin;
    private final Roster roster;

    public UserChanges(Site site, AdminClient admin, Roster roster) {
        this.admin = admin;
        this.roster = roster;
        site.action("/users", Creation.class, Outcome.class, this::create)
                .form((wanted, done) -> done.at(pageOf(wanted.user()), "user.created"))
                .api("Create a user");
        site.action("/users/{user}", Edit.class, Outcome.class, this::edit)
                .form(UserChanges::afterEdit)
                .api("Change the password, the type or the status of a user");
        site.action("/users/{user}/delete", Deletion.class, Outcome.class, this::delete)
                .form((wanted, done) -> done.at(Link.to("users"), "user.deleted"))
                .api("Delete a user with its rules");
        site.action("/users/{user}/rules", Addition.class, Outcome.class, this::addRule)
                .form((wanted, done) -> done.at(pageOf(wanted.scope().user()), "user.ruleAdded"))
                .api("Add a rule to a user");
        site.action("/users/{user}/rules/delete", Scope.class, Outcome.class, this::removeRules)
                .form((wanted, done) -> done.at(pageOf(wanted.user()), "user.ruleRemoved"))
                .api("Remove the rules of a user for one resource");
    }

    /** The visitor's session has the old password. */
    private static Link afterEdit(Call call, Edit wanted, Outcome done) {
        Link page = pageOf(wanted.user());
        return wanted.user().equals(call.visitor().name())
                        && !wanted.password().password().isEmpty()
                        && done.problems().isEmpty()
                ? Link.to("sign-in").with("changed", true).with("next", page.url())
                : done.at(page, "saved");
    }

    private static Link pageOf(String user) {
        return Link.to("users", user);
    }

    /** Brokers accept a repeated creation, so a second try finishes the first. */
    private Outcome create(Call call, Creation wanted) {
        String name = User.requireValidName(wanted.user());
        Secret password =
                wanted.password()
                        .read(call)
                        .orElseThrow(() -> new HttpError(400, call.ui().t("user.password.needed")));
        roster.recount(wanted.partial());
        Lineup masters = Changes.inCluster(call, roster.all().masters(), wanted.cluster());
        List<Optional<UserInfo>> present =
                masters.ask(it -> admin.users().find(it.address(), name)).values();
        if (!present.isEmpty()
                && present.size() == masters.brokers().size()
                && present.stream().allMatch(Optional::isPresent)) {
            throw new HttpError(409, call.ui().t("user.exists", name));
        }
        return Changes.make(
                call,
                masters.change(IfMissing.REFUSE.unless(wanted.partial())),
                address -> admin.users().create(address, name, password, wanted.type()));
    }

    private Outcome edit(Call call, Edit wanted) {
        var edit =
                new UserEdit(
                        wanted.user(),
                        wanted.password().read(call),
                        wanted.type(),
                        wanted.enabled(),
                        wanted.rotation());
        if (edit.isEmpty() || !edit.isConsistent()) {
            throw new HttpError(
                    400, call.ui().t(edit.isEmpty() ? "user.noChange" : "user.rotation.alone"));
        }
        if (!wanted.enabled().orElse(true) || wanted.type().equals(Optional.of(UserType.NORMAL))) {
            requireOther(call, wanted.user());
        }
        if (wanted.whenUnused()) {
            requireUnused(call, edit);
        }
        Outcome outcome =
                change(
                        call,
                        wanted.user(),
                        wanted.partial(),
                        edit.mayRevoke(),
                        address -> edit.apply(admin.users(), address));
        if (edit.rotation() == UserEdit.Rotation.START) {
            UserPages.oldPasswordUse(admin, roster, edit.name()); // the brokers watch from now on
        }
        return outcome;
    }

    private void requireUnused(Call call, UserEdit edit) {
        if (edit.rotation() != UserEdit.Rotation.FINISH) {
            throw new HttpError(400, call.ui().t("user.rotation.alone"));
        }
        roster.recount(false);
        OldPasswordUse use = UserPages.oldPasswordUse(admin, roster, edit.name());
        if (!use.isUnused()) {
            throw new HttpError(409, call.ui().t("user.finish.refused", use.obstacle()));
        }
    }

    private Outcome delete(Call call, Deletion wanted) {
        if (!wanted.confirm().equals(wanted.user())) {
            throw new HttpError(400, call.ui().t("frame.typeName", wanted.user()));
        }
        requireOther(call, wanted.user());
        return change(
                call,
                wanted.user(),
                wanted.partial(),
                true,
                address -> admin.users().delete(address, wanted.user()));
    }

    /** So that one super user is always left. */
    private static void requireOther(Call call, String user) {
        if (call.visitor().name().equals(user)) {
            throw new HttpError(409, call.ui().t("user.isYou"));
        }
    }

    private Outcome addRule(Call call, Addition wanted) {
        Scope scope = wanted.scope();
        var rule =
                new Rule(
                        scope.policy(),
                        Resource.parse(scope.resource().strip()),
                        Action.parseAll(wanted.actions()),
                        wanted.sourceIps().isEmpty()
                                ? AddressSet.NONE
                                : AddressSet.parse(wanted.sourceIps()),
                        wanted.decision());
        if (rule.sources().isEmpty() && !wanted.sourceIps().isEmpty()) {
            throw new HttpError(400, call.ui().t("user.sourceIps.invalid"));
        }
        Optional<Rule> replaced =
                roster
                        .all()
                        .ask(it -> admin.users().rules(it.address(), scope.user()))
                        .values()
                        .stream()
                        .flatMap(List::stream)
                        .filter(
                                it ->
                                        it.policy() == rule.policy()
                                                && it.resource().equals(rule.resource())
                                                && !it.equals(rule))
                        .findFirst();
        if (replaced.isPresent() && !wanted.replace()) {
            throw new HttpError(409, call.ui().t("user.rule.exists", replaced.get().toString()));
        }
        return change(
                call,
                scope.user(),
                scope.partial(),
                true,
                address -> admin.users().putRules(address, scope.user(), List.of(rule)));
    }

    private Outcome removeRules(Call call, Scope scope) {
        Resource resource = Resource.parse(scope.resource().strip());
        return change(
                call,
                scope.user(),
                scope.partial(),
                true,
                address ->
                        admin.users().deleteRules(address, scope.user(), scope.policy(), resource));
    }

    /**
     * Changes a user on the masters that have it.
     *
     * @param mayRevoke whether to make the change there before failing for a missing broker
     */
    private Outcome change(
            Call call,
            String user,
            boolean isPartAccepted,
            boolean mayRevoke,
            UnaryOperator<String> step) {
        roster.recount(isPartAccepted);
        Lineup masters = roster.all().masters();
        var answers =
                masters.ask(it -> Map.entry(it, admin.users().find(it.address(), user)))
                        .requireAny();
        Set<String> lacking = new HashSet<>();
        Map<String, String> files = new HashMap<>();
        for (var answer : answers.values()) {
            answer.getValue()
                    .map(it -> Account.of(it, List.of()))
                    .ifPresentOrElse(
                            it -> {
                                if (it.isReadOnly()) {
                                    files.put(answer.getKey().address(), it.source());
                                }
                            },
                            () -> lacking.add(answer.getKey().brokerName()));
        }
        if (lacking.size() == masters.brokers().size()) {
            masters.wholeUnless(isPartAccepted); // a missing broker may have the user
            throw new HttpError(404, call.ui().t("user.unknown", user));
        }
        IfMissing rule = mayRevoke ? IfMissing.GO_ON : IfMissing.REFUSE;
        return Changes.make(
                call,
                masters.without(lacking).change(rule.unless(isPartAccepted)),
                address -> {
                    if (files.containsKey(address)) {
                        throw new MqException(
                                ErrorCategory.CALLER,
                                call.ui().t("user.readOnly", files.get(address)));
                    }
                    return step.apply(address);
                });
    }
}
