package io.apogeemq.broker.group;

import static io.apogeemq.common.access.Action.CREATE;

import io.apogeemq.broker.state.Confirmations;
import io.apogeemq.broker.state.Holdings;
import io.apogeemq.common.group.ClientGroup;
import io.apogeemq.common.group.GroupAttributes;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.GroupStart;
import io.apogeemq.common.group.LiteAttributes;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.Quota;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.access.Sight;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.Forwarded;
import io.apogeemq.remoting.protocol.group.DeleteSubscriptionGroupRequestHeader;
import io.apogeemq.remoting.protocol.group.GetAllSubscriptionGroupRequestHeader;
import io.apogeemq.remoting.protocol.group.GetAllSubscriptionGroupResponseHeader;
import io.apogeemq.remoting.protocol.group.GroupHeader;
import io.apogeemq.remoting.protocol.group.NewGroup;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupConfigJson;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupList;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupTable;
import io.apogeemq.remoting.protocol.growth.Setting;
import io.apogeemq.remoting.protocol.growth.SettingScope;
import io.apogeemq.remoting.server.Reply;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles consumer group settings: create or update (200, 225), show (352, 201), delete (207).
 *
 * <p>Threads: the admin executor; changes are answered when they are confirmed.
 */
final class GroupAdmin {
    static final Permission CREATE_ONE =
            Permission.changing(
                    "Create on the group",
                    (request, rights) -> {
                        rights.requireGroup(
                                SubscriptionGroupConfigJson.fromJson(request.bodyBytes())
                                        .groupName(),
                                List.of(CREATE));
                    });

    static final Permission CREATE_ALL =
            Permission.changing(
                    "Create on each group",
                    (request, rights) -> {
                        for (var group :
                                SubscriptionGroupList.fromJson(request.bodyBytes())
                                        .groupConfigList()) {
                            rights.requireGroup(group.groupName(), List.of(CREATE));
                        }
                    });

    private static final Logger log = LoggerFactory.getLogger(GroupAdmin.class);

    /** A line for each group of a longer list would push other lines out of the log. */
    private static final int MOST_LOGGED = 10;

    private final GroupConfigs groups;
    private final Confirmations confirmations;
    private final Holdings holdings;

    GroupAdmin(GroupConfigs groups, Confirmations confirmations, Holdings holdings) {
        this.groups = groups;
        this.confirmations = confirmations;
        this.holdings = holdings;
    }

    Stream<Setting> settings(SettingScope scope) {
        return in(scope).map(it -> new Setting(Setting.GROUP, "", it.groupName(), text(it)));
    }

    private Stream<SubscriptionGroupConfig> in(SettingScope scope) {
        return (scope.isAll() ? groups.names() : scope.groups())
                .stream().sorted().map(groups::findOrNull).filter(Objects::nonNull);
    }

    Stream<Setting> quotas(SettingScope scope) {
        return attributes(scope, Setting.GROUP_QUOTA, Quota.ATTRIBUTES::contains);
    }

    /** Apart from the quota, which is often set on all brokers and would then hide them. */
    Stream<Setting> attributes(SettingScope scope) {
        return attributes(scope, Setting.GROUP_ATTRIBUTES, key -> !Quota.ATTRIBUTES.contains(key));
    }

    private Stream<Setting> attributes(
            SettingScope scope, String kind, Predicate<String> isOfKind) {
        return in(scope)
                .map(it -> withAttributes(it, isOfKind))
                .filter(it -> !it.attributes().isEmpty())
                .map(
                        it ->
                                new Setting(
                                        kind,
                                        "",
                                        it.groupName(),
                                        WireJson.text(
                                                out ->
                                                        out.beginObject()
                                                                .texts(
                                                                        "attributes",
                                                                        it.attributes())
                                                                .endObject())));
    }

    private static SubscriptionGroupConfig withAttributes(
            SubscriptionGroupConfig group, Predicate<String> isKept) {
        Map<String, String> kept = new TreeMap<>(group.attributes());
        kept.keySet().removeIf(isKept.negate());
        return group.toBuilder().attributes(kept).build();
    }

    void setAttributes(Setting setting, Reply reply) {
        var group =
                Objects.requireNonNullElse(
                        groups.findOrNull(setting.group()),
                        SubscriptionGroupConfig.named(setting.group()));
        Map<String, String> added =
                WireJson.object(setting.value()).requireObject("attributes").toTexts();
        saveCopy(group.toBuilder().attributes(added).build(), reply);
    }

    /** A group that follows its topic is not created now. The broker asks the others for its start when it needs that. */
    private void saveCopy(SubscriptionGroupConfig group, Reply reply) {
        save(List.of(group.toBuilder().start(GroupStart.OF_OLDER_GROUP).build()), reply);
    }

    /** Without the attributes: a quota is set by itself, often on all brokers. The start differs between them. */
    private static String text(SubscriptionGroupConfig whole) {
        SubscriptionGroupConfig group =
                whole.toBuilder().attributes(Map.of()).start(GroupStart.NONE).build();
        boolean isDefault = group.equals(SubscriptionGroupConfig.named(group.groupName()));
        return isDefault ? "" : WireJson.text(SubscriptionGroupConfigJson.body(group));
    }

    void set(Setting setting, Reply reply) {
        String name = setting.group();
        if (!setting.isDefault()) {
            var wanted = SubscriptionGroupConfigJson.read(WireJson.object(setting.value()));
            if (!wanted.groupName().equals(name)) {
                throw RequestRefused.invalid("the " + setting.name() + " name another group");
            }
            saveCopy(wanted, reply);
        } else if (groups.findOrNull(name) == null) {
            saveCopy(SubscriptionGroupConfig.named(name), reply);
        }
    }

    /** Handles UPDATE_AND_CREATE_SUBSCRIPTIONGROUP (200). */
    void createOrUpdate(RemotingCommand request, Reply reply) {
        save(List.of(readUpdate(WireJson.object(request.bodyBytes()))), reply);
        confirmations.answer(reply);
    }

    /** Handles UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST (225): all or none. */
    void createOrUpdateAll(RemotingCommand request, Reply reply) {
        save(
                SubscriptionGroupList.readWith(request.bodyBytes(), this::readUpdate)
                        .groupConfigList(),
                reply);
        confirmations.answer(reply);
    }

    /**
     * Older tools omit the settings that they don't know, so those keep their values. Subscriptions don't,
     * because all tools omit an empty set of them.
     */
    private SubscriptionGroupConfig readUpdate(JsonObject in) {
        SubscriptionGroupConfig present = groups.findOrNull(in.requireString("groupName"));
        return present == null
                ? SubscriptionGroupConfigJson.read(in)
                : SubscriptionGroupConfigJson.read(
                        in, present.toBuilder().subscriptionDataSet(List.of()).build());
    }

    private void save(List<SubscriptionGroupConfig> wanted, Reply reply) {
        for (SubscriptionGroupConfig group : wanted) {
            GroupName.problem(group.groupName())
                    .ifPresent(
                            problem -> {
                                throw RequestRefused.invalid(problem);
                            });
            group.attributes().forEach(GroupAdmin::requireValid);
        }
        List<SubscriptionGroupConfig> updated =
                wanted.stream().map(this::applyAttributeChanges).toList();
        for (SubscriptionGroupConfig group : updated) {
            if (ClientGroup.isWantedBy(group) && !LiteAttributes.boundTopic(group).isEmpty()) {
                throw RequestRefused.invalid(
                        "group '"
                                + group.groupName()
                                + "' can't have both broadcast=true and lite.bind.topic: remove one");
            }
        }
        confirmations.requireReplicas();
        for (SubscriptionGroupConfig group : updated) {
            String name = group.groupName();
            var present =
                    Optional.ofNullable(groups.findOrNull(name))
                            .map(SubscriptionGroupConfigJson::body);
            reply.rights().noteValues(name, present, SubscriptionGroupConfigJson.body(group));
            groups.charges().saving(group, reply);
        }
        groups.putAll(updated);
        for (SubscriptionGroupConfig group : wanted) {
            GroupAttributes.warnings(group.attributes())
                    .forEach(it -> log.warn("{} group={}", it, group.groupName()));
        }
        if (updated.size() <= MOST_LOGGED) {
            updated.forEach(group -> log.info("group settings changed settings={}", group));
        } else {
            log.info("groups set by an administrator count={}", updated.size());
        }
    }

    /** Attributes arrive as changes: {@code +key} sets, {@code -key} removes. */
    private SubscriptionGroupConfig applyAttributeChanges(SubscriptionGroupConfig wanted) {
        SubscriptionGroupConfig present = groups.findOrNull(wanted.groupName());
        Map<String, String> attributes =
                present == null ? new HashMap<>() : new HashMap<>(present.attributes());
        wanted.attributes()
                .forEach(
                        (key, value) -> {
                            if (key.startsWith("+")) {
                                attributes.put(
                                        key.substring(1),
                                        GroupAttributes.SCHEMA.stored(key.substring(1), value));
                            } else if (key.startsWith("-")) {
                                attributes.remove(key.substring(1));
                            } else {
                                attributes.put(key, GroupAttributes.SCHEMA.stored(key, value));
                            }
                        });
        return wanted.toBuilder().attributes(attributes).build();
    }

    private static void requireValid(String signedKey, String value) {
        String key = signedKey.startsWith("+") ? signedKey.substring(1) : signedKey;
        // A mistyped quota would leave the group without its limit.
        Optional<String> problem =
                key.startsWith("quota.")
                        ? GroupAttributes.SCHEMA.problem(key, value)
                        : GroupAttributes.SCHEMA.valueProblem(key, value);
        if (problem.isPresent()) {
            throw RequestRefused.invalid("group attribute '" + key + "' " + problem.get());
        }
    }

    /** Handles GET_SUBSCRIPTIONGROUP_CONFIG (352). */
    void show(RemotingCommand request, Reply reply) {
        String name = request.fields().as(GroupHeader.class).group();
        SubscriptionGroupConfig group = groups.findOrNull(name);
        if (group == null) {
            reply.fail(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                    "subscription group [" + name + "] does not exist");
            return;
        }
        boolean tellsNew = request.fields().has(Forwarded.ADDRESS) && groups.isNew(name);
        reply.succeed(
                tellsNew ? out -> out.put(NewGroup.IS_NEW, true) : CommandHeader.EMPTY,
                SubscriptionGroupConfigJson.toJson(group));
    }

    /** Handles GET_ALL_SUBSCRIPTIONGROUP_CONFIG (201), optionally paged. */
    void showAll(RemotingCommand request, Reply reply) {
        var header = request.fields().as(GetAllSubscriptionGroupRequestHeader.class);
        SubscriptionGroupTable whole = groups.table();
        Sight sight = reply.rights().sightIn(request);
        SubscriptionGroupTable table =
                sight.isWhole()
                        ? whole
                        : new SubscriptionGroupTable(
                                whole.dataVersion(),
                                Sight.part(whole.groups(), sight.groups()),
                                Sight.part(whole.forbiddenTable(), sight.groups()));
        int total = table.groups().size();
        SubscriptionGroupTable page =
                header.maxGroupNum() <= 0
                        ? table
                        : new SubscriptionGroupTable(
                                table.dataVersion(),
                                page(table.groups(), header.groupSeq(), header.maxGroupNum()),
                                table.forbiddenTable());
        reply.succeed(new GetAllSubscriptionGroupResponseHeader(total), page.toJson());
    }

    private static Map<String, SubscriptionGroupConfig> page(
            Map<String, SubscriptionGroupConfig> groups, int first, int most) {
        Map<String, SubscriptionGroupConfig> page = new LinkedHashMap<>();
        groups.values().stream()
                .skip(Math.max(first, 0))
                .limit(most)
                .forEach(group -> page.put(group.groupName(), group));
        return page;
    }

    /** Handles DELETE_SUBSCRIPTIONGROUP (207); succeeds if there is no such group. */
    void delete(RemotingCommand request, Reply reply) {
        var header = request.fields().as(DeleteSubscriptionGroupRequestHeader.class);
        confirmations.requireReplicas();
        String group = header.groupName();
        boolean withOffsets =
                header.cleanOffset()
                        || request.fields()
                                .booleanOr(
                                        DeleteSubscriptionGroupRequestHeader.REMOVE_OFFSET, false);
        if (groups.remove(group, holdings.deletingGroup(group, withOffsets))) {
            log.info("group deleted group={} withOffsets={}", group, withOffsets);
        }
        holdings.groupDeleted(group);
        confirmations.answer(reply);
    }
}
