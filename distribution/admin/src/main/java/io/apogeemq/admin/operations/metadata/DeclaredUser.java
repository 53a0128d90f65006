package io.apogeemq.admin.operations.metadata;

import io.apogeemq.admin.operations.metadata.Source.Value;
import io.apogeemq.admin.operations.user.UserEdit;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.AddressSet;
import io.apogeemq.common.access.Decision;
import io.apogeemq.common.access.PolicyType;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.SecretFile;
import io.apogeemq.common.access.User;
import io.apogeemq.common.access.UserType;
import io.apogeemq.common.error.MqException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What a YAML file says about a user. No mistake quotes the name of a password's file or variable, since that may be the password itself.
 *
 * @param namesPassword also true if the password could not be read
 */
record DeclaredUser(UserEdit edit, List<Rule> rules, boolean namesPassword, Value place) {
    private static final String FILE = "passwordFile";
    private static final String VARIABLE = "passwordEnv";
    static final List<String> KEYS = List.of(FILE, VARIABLE, "type", "enabled", "rules");
    static final List<String> RULE_KEYS =
            List.of("resource", "actions", "decision", "sourceIps", "policy");

    static DeclaredUser read(String name, Value place, Map<String, String> environment) {
        place.check(() -> User.requireValidName(name));
        Map<String, Value> members = place.members(KEYS);
        if (members.containsKey(FILE) && members.containsKey(VARIABLE)) {
            place.mistake("give either " + FILE + " or " + VARIABLE);
        }
        Optional<Secret> password =
                member(members, FILE, it -> fromFile(place.file(), it))
                        .or(() -> member(members, VARIABLE, it -> fromVariable(environment, it)));
        if (password.equals(Optional.of(Secret.of(Secret.MASK)))) {
            place.mistake(Secret.MASK + " only stands for a password; give the real one");
        }
        var edit =
                new UserEdit(
                        name,
                        password,
                        member(members, "type", UserType::parse),
                        member(members, "enabled", DeclaredUser::isEnabled),
                        UserEdit.Rotation.NONE);
        List<Rule> rules =
                elements(members, "rules").flatMap(it -> rule(it).stream()).distinct().toList();
        return new DeclaredUser(
                edit, rules, members.containsKey(FILE) || members.containsKey(VARIABLE), place);
    }

    private static Secret fromFile(Path file, String name) {
        String problem =
                FILE
                        + " must name a readable file whose only line is the password; a relative path starts at the folder of this file";
        List<Secret> lines;
        try {
            lines = SecretFile.read(file.resolveSibling(name));
        } catch (MqException | InvalidPathException e) {
            throw new IllegalArgumentException(problem, e);
        }
        if (lines.size() != 1) {
            throw new IllegalArgumentException(problem);
        }
        return lines.get(0);
    }

    private static Secret fromVariable(Map<String, String> environment, String name) {
        String text = environment.getOrDefault(name, "").strip();
        if (text.isEmpty()) {
            throw new IllegalArgumentException(
                    "the variable that "
                            + VARIABLE
                            + " names is empty or not set; write its name without a $");
        }
        return Secret.of(text);
    }

    private static boolean isEnabled(String text) {
        return Field.SWITCH
                .parser()
                .apply(Source.plain(text))
                .orElseThrow(() -> new IllegalArgumentException("enabled must be true or false"));
    }

    private static Optional<Rule> rule(Value place) {
        Map<String, Value> members = place.members(RULE_KEYS);
        if (!members.containsKey("resource")) {
            place.mistake("a rule needs a resource, such as Topic:orders");
        }
        Optional<Resource> resource = member(members, "resource", Resource::parse);
        PolicyType policy = member(members, "policy", PolicyType::parse).orElse(PolicyType.CUSTOM);
        Decision decision = member(members, "decision", Decision::parse).orElse(Decision.ALLOW);
        Optional<Set<Action>> actions =
                members.getOrDefault("actions", place)
                        .check(() -> Action.parseAll(texts(members, "actions")));
        Optional<AddressSet> sources =
                members.getOrDefault("sourceIps", place)
                        .check(() -> AddressSet.of(texts(members, "sourceIps")));
        if (members.containsKey("sourceIps") && sources.filter(AddressSet::isEmpty).isPresent()) {
            members.get("sourceIps")
                    .mistake("sourceIps is empty; leave it out to mean every address");
        }
        if (resource.isEmpty() || actions.isEmpty() || sources.isEmpty()) {
            return Optional.empty();
        }
        return place.check(
                () -> new Rule(policy, resource.get(), actions.get(), sources.get(), decision));
    }

    private static <T> Optional<T> member(
            Map<String, Value> members, String key, Function<String, T> parser) {
        return Optional.ofNullable(members.get(key)).flatMap(it -> it.as(parser));
    }

    private static List<String> texts(Map<String, Value> members, String key) {
        return elements(members, key).flatMap(it -> it.text().stream()).toList();
    }

    private static Stream<Value> elements(Map<String, Value> members, String key) {
        return Stream.ofNullable(members.get(key)).flatMap(it -> it.list().stream());
    }
}
