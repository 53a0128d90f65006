package io.apogeemq.console.group;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.operations.Change;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.operations.group.GroupDeletion;
import io.apogeemq.admin.operations.group.GroupEdit;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.group.GroupAttributes;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.api.Range;
import io.apogeemq.console.api.Required;
import io.apogeemq.console.change.Attributes;
import io.apogeemq.console.change.Changes;
import io.apogeemq.console.change.Outcome;
import io.apogeemq.console.frame.Cached;
import io.apogeemq.console.frame.Call;
import io.apogeemq.console.frame.Link;
import io.apogeemq.console.frame.Site;
import io.apogeemq.console.roster.Answers;
import io.apogeemq.console.roster.Lineup;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.http.HttpError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates, edits and deletes consumer groups. */
public final class GroupChanges {
    private static final Logger log = LoggerFactory.getLogger(GroupChanges.class);

    /** Settings of a group, named as mqadmin updateSubGroup has them. What is absent stays as it is. */
    public record Settings(
            Optional<Boolean> consumeEnable,
            Optional<Boolean> consumeMessageOrderly,
            Optional<Boolean> consumeBroadcastEnable,
            @Range(min = -1, max = 1_000_000) OptionalInt retryMaxTimes,
            Attributes attributes) {

        private SubscriptionGroupConfig.Builder applyTo(SubscriptionGroupConfig.Builder config) {
            consumeEnable.ifPresent(config::consumeEnable);
            consumeMessageOrderly.ifPresent(config::consumeMessageOrderly);
            consumeBroadcastEnable.ifPresent(config::consumeBroadcastEnable);
            retryMaxTimes.ifPresent(config::retryMaxTimes);
            return config;
        }
    }

    /** A group to create on every master of a cluster. */
    public record Creation(
            @Required String group,
            Settings settings,
            @Doc("Needed if there are several") String cluster,
            @Doc("Go on although a broker is missing") boolean partial)
            implements Site.Creating {
        @Override
        public String name() {
            return group;
        }

        public Creation {
            Optional<String> problem = GroupName.problem(group);
            if (problem.isPresent()) {
                throw new IllegalArgumentException(problem.get());
            }
        }
    }

    /** What to change in a group. */
    public record Edit(
            String group,
            Settings settings,
            @Doc("Go on although a broker is missing") boolean partial) {}

    /** A group to delete with its retries and dead letters. */
    public record Deletion(
            String group,
            @Doc("The name again") @Required String confirm,
            @Doc("A new group of this name goes on where this one is") boolean keepOffsets,
            @Doc("Go on although it has unread messages, retries or open dead letters")
                    boolean dropUnconsumed,
            @Doc("Go on although a broker is missing") boolean partial) {}

    /** What a deletion would lose now. */
    public record Loss(OptionalLong unread, List<String> problems) {}

    private final AdminClient admin;
    private final Roster roster;
    private final Cached<GroupDirectory> directory;

    public GroupChanges(
            Site site, AdminClient admin, Roster roster, Cached<GroupDirectory> directory) {
        this.admin = admin;
        this.roster = roster;
        this.directory = directory;
        site.action("/groups", Creation.class, Outcome.class, this::create)
                .form((wanted, done) -> done.at(settingsOf(wanted.group()), "group.created"))
                .api("Create a consumer group");
        site.action("/groups/{group}/settings", Edit.class, Outcome.class, this::edit)
                .form((wanted, done) -> done.at(settingsOf(wanted.group()), "saved"))
                .api("Change some settings of a group, and keep the others");
        site.view("/groups/{group}/deletion", GroupPages.Name.class, Loss.class, this::loss)
                .page("group/deletion.jte");
        site.action("/groups/{group}/delete", Deletion.class, Outcome.class, this::delete)
                .form((wanted, done) -> done.at(Link.to("groups"), "group.deleted"))
                .api("Delete a group, with its retries and dead letters");
    }

    private static Link settingsOf(String group) {
        return Link.group(group).slash("settings");
    }

    /** Leaves out the brokers that have the group, so that a second try finishes the first. */
    private Outcome create(Call call, Creation wanted) {
        roster.recount(wanted.partial());
        Lineup masters = Changes.inCluster(call, roster.all().masters(), wanted.cluster());
        List<BrokerNode> having =
                having(masters, wanted.group()).values().stream()
                        .flatMap(Optional::stream)
                        .toList();
        if (!having.isEmpty() && having.size() == masters.brokers().size()) {
            throw new HttpError(409, call.ui().t("group.exists", wanted.group()));
        }
        return save(
                call,
                masters.where(it -> !having.contains(it)),
                new Edit(wanted.group(), wanted.settings(), wanted.partial()));
    }

    /** Includes the brokers of its clusters that lack the group: a first use would create it without the change. */
    private Outcome edit(Call call, Edit edit) {
        roster.recount(edit.partial());
        Lineup masters = roster.all().masters();
        var answers = having(masters, edit.group()).requireAny();
        List<String> clusters =
                answers.values().stream()
                        .flatMap(Optional::stream)
                        .map(BrokerNode::cluster)
                        .toList();
        if (clusters.isEmpty()) {
            throw answers.problems().isEmpty()
                    ? new HttpError(404, call.ui().t("group.unknown", edit.group()))
                    : new HttpError(503, answers.problems().get(0));
        }
        return save(
                call,
                masters.where(
                        it ->
                                clusters.contains(it.cluster())
                                        || answers.failures().containsKey(it.brokerName())),
                edit);
    }

    private Answers<Optional<BrokerNode>> having(Lineup masters, String group) {
        return masters.ask(
                broker -> GroupEdit.present(admin, broker.address(), group).map(it -> broker));
    }

    private Outcome save(Call call, Lineup masters, Edit edit) {
        Map<String, String> attributes = edit.settings().attributes().changes(call.ui());
        Map<String, String> set = new HashMap<>(attributes);
        set.values().removeIf(String::isEmpty);
        Map<String, SubscriptionGroupConfig> present = new TreeMap<>();
        List<String> clusters = Changes.clusters(masters);
        roster.all()
                .masters()
                .where(it -> clusters.contains(it.cluster()))
                .ask(it -> GroupEdit.present(admin, List.of(it.address()), edit.group()))
                .values()
                .forEach(present::putAll);
        return Changes.make(
                call,
                masters.change(IfMissing.REFUSE.unless(edit.partial())),
                address -> {
                    // Its answer above may be missing.
                    present.putAll(GroupEdit.present(admin, List.of(address), edit.group()));
                    GroupEdit.apply(
                            admin,
                            present,
                            address,
                            edit.group(),
                            edit.settings()::applyTo,
                            attributes);
                    return String.join(" ", GroupAttributes.warnings(set));
                });
    }

    private Loss loss(Call call, GroupPages.Name name) {
        GroupDirectory.having(directory, name.group()).require(name.group());
        Lineup masters = roster.all().masters();
        Asked<Long> unread =
                new GroupDeletion(admin, name.group(), true).unreadOn(masters.addresses());
        return unread.answer()
                .map(it -> new Loss(OptionalLong.of(it), masters.missing()))
                .orElseGet(() -> new Loss(OptionalLong.empty(), List.of(unread.problem())));
    }

    private Outcome delete(Call call, Deletion wanted) {
        String group = wanted.group();
        if (!wanted.confirm().equals(group)) {
            throw new HttpError(400, call.ui().t("frame.typeName", group));
        }
        if (GroupName.isSystem(group)) {
            throw new HttpError(400, call.ui().t("topic.isSystem", group));
        }
        var exists = roster.all().masters().ask(it -> GroupEdit.exists(admin, it.address(), group));
        if (!exists.values().contains(true)) { // it may have only offsets
            GroupDirectory.having(directory, group).require(group);
        }
        var deletion = new GroupDeletion(admin, group, !wanted.keepOffsets());
        roster.recount(wanted.partial());
        Lineup masters = roster.all();
        Change change = masters.change(IfMissing.REFUSE.unless(wanted.partial()));
        if (!wanted.keepOffsets() && !wanted.dropUnconsumed()) {
            requireAllRead(call, deletion, change);
        }
        Outcome done = Changes.make(call, change, deletion::onBroker);
        directory.forget();
        List<String> warnings = new ArrayList<>(done.warnings());
        try {
            Changes.clusters(masters).forEach(it -> deletion.deleteRoutes(it, log::warn));
        } catch (MqException e) { // the group is gone all the same
            warnings.add(e.getMessage());
        }
        return new Outcome(done.brokers(), done.problems(), warnings);
    }

    private static void requireAllRead(Call call, GroupDeletion deletion, Change change) {
        Asked<Long> asked = deletion.unreadOn(change.addresses());
        if (asked.answer().isEmpty()) {
            String broker = change.nameOf(asked.server());
            throw new HttpError(
                    asked.isDenied() ? 403 : 503,
                    call.ui().t("group.delete.unknown", broker, asked.problem()));
        }
        long unread = asked.answer().get();
        if (unread > 0) {
            throw new HttpError(409, call.ui().t("group.delete.unread", unread));
        }
    }
}
