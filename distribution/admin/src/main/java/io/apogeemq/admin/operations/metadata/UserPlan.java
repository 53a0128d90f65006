package io.apogeemq.admin.operations.metadata;

import io.apogeemq.admin.cluster.BrokerUsers;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.admin.operations.user.UserEdit;
import io.apogeemq.client.admin.Users;
import io.apogeemq.common.access.PolicyType;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.access.UserType;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.protocol.user.UserInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** What the declared users change on one master. Threads: one at a time, which lends the requests to a fanout. */
final class UserPlan {
    /** For so many, a request each is cheaper than the list of all rules. */
    private static final int FEW_USERS = 10;

    /** A master flushes its log before it answers, so users who are changed together share the flushes. */
    private static final int USERS_AT_ONCE = 16;

    private final Users users;
    private final String address;
    private final List<ImportPlan.Change> changes = new ArrayList<>();
    private final List<Supplier<String>> steps =
            new ArrayList<>(); // of the user being planned; each returns a warning
    private final List<List<Supplier<String>>> stepsOfOthers = new ArrayList<>(); // by user
    private final List<String> notes = new ArrayList<>();
    private final List<UserEdit> editedSuperUsers = new CopyOnWriteArrayList<>();

    /** @param signer comes last, since its new password ends the one that this run signs with */
    UserPlan(
            Users users,
            String address,
            List<DeclaredUser> declared,
            String signer,
            UndeclaredValues kept) {
        this.users = users;
        this.address = address;
        if (declared.isEmpty()) {
            return; // only a super user may list them
        }
        Map<String, UserInfo> present =
                users.list(address, "").stream()
                        .collect(Collectors.toMap(UserInfo::username, it -> it));
        Function<String, List<Rule>> rulesOf =
                declared.size() > FEW_USERS
                        ? BrokerUsers.rulesAt(users, address)
                        : name -> users.rules(address, name);
        for (DeclaredUser user :
                declared.stream()
                        .sorted(Comparator.comparing(it -> it.edit().name().equals(signer)))
                        .toList()) {
            UserEdit edit = user.edit();
            if (edit.name().equals(signer)
                    && (!edit.isEnabled().orElse(true)
                            || edit.type().equals(Optional.of(UserType.NORMAL)))) {
                user.place()
                        .mistake(
                                "this would lock out the user who applies the file; sign as another super user");
            }
            if (present.containsKey(edit.name())) {
                update(user, present.get(edit.name()), rulesOf.apply(edit.name()));
                if (!edit.name().equals(signer)) { // who can only be an enabled super user
                    kept.addUser(edit, present.get(edit.name()));
                }
            } else {
                create(user);
            }
            if (!edit.name().equals(signer) && !steps.isEmpty()) {
                stepsOfOthers.add(List.copyOf(steps));
                steps.clear();
            }
        }
    }

    List<ImportPlan.Change> changes() {
        return changes;
    }

    List<String> notes() {
        return notes;
    }

    List<UserEdit> editedSuperUsers() {
        return editedSuperUsers;
    }

    /** A failure is thrown when no request is under way any more. */
    void applyToOthers(Fanout fanout, Consumer<String> warnings) {
        for (int from = 0; from < stepsOfOthers.size(); from += USERS_AT_ONCE) {
            var some =
                    stepsOfOthers.subList(
                            from, Math.min(stepsOfOthers.size(), from + USERS_AT_ONCE));
            List<Attempt> attempts = fanout.each(some, this::attempt);
            attempts.forEach(it -> it.warnings.forEach(warnings));
            for (Attempt it : attempts) {
                if (it.failure.isPresent()) {
                    throw it.failure.get();
                }
            }
        }
    }

    private record Attempt(List<String> warnings, Optional<MqException> failure) {}

    private Attempt attempt(List<Supplier<String>> ofUser) {
        List<String> warnings = new ArrayList<>();
        try {
            take(ofUser, warnings::add);
            return new Attempt(warnings, Optional.empty());
        } catch (MqException e) {
            return new Attempt(warnings, Optional.of(e));
        }
    }

    void applyToSigner(Consumer<String> warnings) {
        take(steps, warnings); // the signer was planned last
    }

    private void take(List<Supplier<String>> part, Consumer<String> warnings) {
        for (Supplier<String> step : part) {
            String warning = step.get();
            if (!warning.isEmpty() && !warning.equals(UserEdit.NO_WARNING)) {
                warnings.accept(address + ": " + warning);
            }
        }
    }

    private void create(DeclaredUser user) {
        UserEdit edit = user.edit();
        if (!user.namesPassword()) {
            user.place().mistake("a new user needs passwordFile or passwordEnv");
        }
        String type = edit.type().orElse(UserType.NORMAL).toString();
        String status = edit.isEnabled().orElse(true) ? UserInfo.ENABLED : UserInfo.DISABLED;
        changes.add(
                new ImportPlan.Change(
                        address,
                        "create",
                        "user",
                        edit.name(),
                        edit.isEnabled().orElse(true) ? type : type + ", enabled: false"));
        steps.add(
                () ->
                        users.put(
                                address,
                                UserInfo.of(
                                        edit.name(),
                                        edit.password().orElseThrow().reveal(),
                                        type,
                                        status)));
        putRules(user, List.of());
    }

    private void update(DeclaredUser user, UserInfo old, List<Rule> rules) {
        String name = old.username();
        int stepsBefore = steps.size();
        putRules(user, rules);
        var edit =
                new UserEdit(
                        name,
                        user.edit().password().filter(it -> !users.hasPassword(address, name, it)),
                        user.edit().type().filter(it -> (it == UserType.SUPER) != old.isSuper()),
                        user.edit().isEnabled().filter(it -> it != old.isEnabled()),
                        UserEdit.Rotation.NONE);
        if (!edit.isEmpty()) {
            var details = new StringJoiner(", ");
            edit.password().ifPresent(it -> details.add("new password"));
            edit.type().ifPresent(it -> details.add("type: " + old.userType() + " -> " + it));
            edit.isEnabled()
                    .ifPresent(it -> details.add("enabled: " + old.isEnabled() + " -> " + it));
            changes.add(new ImportPlan.Change(address, "update", "user", name, details.toString()));
            steps.add(
                    () -> {
                        String warning = edit.apply(users, address);
                        if (old.isSuper()) {
                            editedSuperUsers.add(edit);
                        }
                        return warning;
                    });
        }
        if (steps.size() > stepsBefore
                && !old.source().isEmpty()
                && !old.source().equals("initAuthenticationUser")) {
            user.place()
                    .mistake(
                            "user '"
                                    + name
                                    + "' is an account of '"
                                    + old.source()
                                    + "'; change it in that file");
        }
    }

    private void putRules(DeclaredUser user, List<Rule> present) {
        String name = user.edit().name();
        Map<Scope, List<Rule>> before = byScope(present);
        int changesBefore = changes.size();
        byScope(user.rules())
                .forEach(
                        (scope, rules) -> {
                            List<Rule> old = before.remove(scope);
                            if (old == null) {
                                changes.add(
                                        new ImportPlan.Change(
                                                address, "create", "rule", name, rules.toString()));
                            } else if (!Set.copyOf(old).equals(Set.copyOf(rules))) {
                                changes.add(
                                        new ImportPlan.Change(
                                                address,
                                                "update",
                                                "rule",
                                                name,
                                                old + " -> " + rules));
                            }
                        });
        if (changes.size() > changesBefore) {
            steps.add(() -> users.putRules(address, name, user.rules()));
        }
        before.values()
                .forEach(
                        rules ->
                                notes.add(
                                        "user '"
                                                + name
                                                + "' keeps "
                                                + rules
                                                + ", which the file lacks; 'mqadmin deleteAcl' removes rules"));
    }

    /** A broker replaces the rules of one scope together. */
    private record Scope(PolicyType policy, Resource resource) {}

    private static Map<Scope, List<Rule>> byScope(List<Rule> rules) {
        return rules.stream()
                .collect(
                        Collectors.groupingBy(
                                it -> new Scope(it.policy(), it.resource()),
                                LinkedHashMap::new,
                                Collectors.toList()));
    }
}
