package io.apogeemq.broker.access;

import io.apogeemq.common.access.AccessRules;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.IpAddress;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.ResourceType;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.access.User;
import io.apogeemq.common.access.Verdict;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.user.AccessExplanation;
import io.apogeemq.remoting.protocol.user.ExplainAccessRequestHeader;
import io.apogeemq.remoting.server.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Says what the rules decide about a request, with the same view of special topics as {@link Rights}. Threads: admin. */
final class AccessExplainer {
    private static final Verdict INTERNAL =
            new Verdict(
                    false,
                    "only super users read or write the messages of an internal topic",
                    Optional.empty());

    private record Question(
            String user, Action action, ResourceType type, String name, IpAddress from) {
        Question about(ResourceType otherType, String otherName) {
            return new Question(
                    user, action == Action.PUB ? Action.SUB : action, otherType, otherName, from);
        }
    }

    private final UserDirectory directory;
    private final AccessConfig config;
    private final BooleanSupplier isLogOnly;

    AccessExplainer(UserDirectory directory, AccessConfig config, BooleanSupplier isLogOnly) {
        this.directory = directory;
        this.config = config;
        this.isLogOnly = isLogOnly;
    }

    void explain(RemotingCommand request, Reply reply) {
        var header = request.fields().as(ExplainAccessRequestHeader.class);
        Resource resource = Resource.parse(header.resource());
        if (resource.isPrefix()) {
            throw RequestRefused.invalid("name one topic, group or cluster, without *");
        }
        IpAddress from =
                header.sourceIp().isEmpty()
                        ? IpAddress.of(reply.connection().remoteAddress().getAddress())
                        : IpAddress.parse(header.sourceIp());
        var asked =
                new Question(
                        header.username(),
                        Action.parse(header.action()),
                        resource.type().orElseThrow(),
                        resource.name(),
                        from);
        reply.succeedWith(explain(directory.view(), asked));
    }

    private AccessExplanation explain(UserDirectory.View view, Question asked) {
        AccessRules rules = view.rules();
        List<Question> parts = partsOf(asked);
        Question deciding =
                parts.stream()
                        .filter(it -> !decide(rules, it).isAllowed())
                        .findFirst()
                        .orElse(parts.get(0));
        Verdict verdict = decide(rules, deciding);
        List<Rule> matching =
                rules.user(asked.user)
                        .map(
                                it ->
                                        it.matching(
                                                deciding.action,
                                                deciding.type,
                                                deciding.name,
                                                asked.from))
                        .orElse(List.of());
        List<String> notes = notesOn(view, asked);
        if (!parts.contains(asked)) {
            notes.add("a retry topic is ruled by its group, and Pub counts as Sub");
        }
        return new AccessExplanation(
                verdict.isAllowed(),
                deciding.type + ":" + deciding.name,
                asked.from.toString(),
                verdict.reason(),
                verdict.rule().map(Rule::toString).orElse(""),
                matching.stream()
                        .skip(verdict.rule().isPresent() ? 1 : 0)
                        .map(Rule::toString)
                        .toList(),
                notes);
    }

    /** All of them must be allowed. */
    private static List<Question> partsOf(Question asked) {
        if (asked.type != ResourceType.TOPIC || !TopicName.isRetry(asked.name)) {
            return List.of(asked);
        }
        String[] names = asked.name.substring(TopicName.RETRY_PREFIX.length()).split("\\+", 2);
        Question group = asked.about(ResourceType.GROUP, names[0]);
        return names.length == 1
                ? List.of(group)
                : List.of(group, asked.about(ResourceType.TOPIC, names[1]));
    }

    private static Verdict decide(AccessRules rules, Question it) {
        Verdict verdict = rules.decide(it.user, it.action, it.type, it.name, it.from);
        boolean isInternal =
                it.type == ResourceType.TOPIC
                        && Rights.isInternal(it.name)
                        && (it.action == Action.PUB || it.action == Action.SUB);
        boolean isByRules = verdict.rule().isPresent() || verdict.equals(Verdict.NO_RULE);
        return isInternal && isByRules ? INTERNAL : verdict;
    }

    private List<String> notesOn(UserDirectory.View view, Question asked) {
        List<String> notes = new ArrayList<>();
        if (!config.isEnabled()) {
            notes.add("this broker refuses nothing: access control is off");
        } else if (isLogOnly.getAsBoolean()) {
            notes.add("this broker only logs what it would refuse");
        } else if (!config.authorizes()) {
            notes.add("this broker applies no rules: authorizationEnabled is false");
        }
        if (!view.sourceOf(asked.user).isEmpty()) {
            notes.add("the user is defined by " + view.sourceOf(asked.user));
        }
        if (view.table().isDeleted(asked.user)) {
            notes.add("the user was deleted, which overrules settings and ACL files");
        }
        Optional<User> user = view.rules().user(asked.user);
        if (user.filter(it -> it.secrets().isEmpty()).isPresent()) {
            notes.add("the user can't sign in: no key of this broker opens its password");
        }
        if (user.filter(it -> it.whiteAddresses().contains(asked.from)).isPresent()) {
            notes.add("from this address the user needs no signature");
        }
        return notes;
    }
}
