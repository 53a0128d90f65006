package io.apogeemq.broker.group;

import static io.apogeemq.common.access.Action.CREATE;
import static java.util.Objects.requireNonNull;

import io.apogeemq.broker.state.Confirmations;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.stats.BrokerStats;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.Quota;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.group.DeleteSubscriptionGroupRequestHeader;
import io.apogeemq.remoting.protocol.group.GetAllSubscriptionGroupRequestHeader;
import io.apogeemq.remoting.protocol.group.GetAllSubscriptionGroupResponseHeader;
import io.apogeemq.remoting.protocol.group.GroupHeader;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupConfigJson;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupList;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupTable;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestRefused;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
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

    private final GroupConfigs groups;
    private final Confirmations confirmations;
    private final BrokerStats stats;
    private final Function<DeleteSubscriptionGroupRequestHeader, List<StateEntry>> deletedWith;

    /** @param deletedWith entries of other tables for a group that is deleted */
    GroupAdmin(
            GroupConfigs groups,
            Confirmations confirmations,
            BrokerStats stats,
            Function<DeleteSubscriptionGroupRequestHeader, List<StateEntry>> deletedWith) {
        this.deletedWith = requireNonNull(deletedWith, "deletedWith");
        this.groups = requireNonNull(groups, "groups");
        this.confirmations = requireNonNull(confirmations, "confirmations");
        this.stats = requireNonNull(stats, "stats");
    }

    /** Handles UPDATE_AND_CREATE_SUBSCRIPTIONGROUP (200). */
    void createOrUpdate(RemotingCommand request, Reply reply) {
        save(List.of(SubscriptionGroupConfigJson.fromJson(request.bodyBytes())), reply);
        confirmations.answer(reply);
    }

    /** Handles UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST (225): all or none. */
    void createOrUpdateAll(RemotingCommand request, Reply reply) {
        save(SubscriptionGroupList.fromJson(request.bodyBytes()).groupConfigList(), reply);
        confirmations.answer(reply);
    }

    private void save(List<SubscriptionGroupConfig> wanted, Reply reply) {
        for (SubscriptionGroupConfig group : wanted) {
            GroupName.problem(group.groupName())
                    .ifPresent(
                            problem -> {
                                throw new RequestRefused(ResponseCode.INVALID_PARAMETER, problem);
                            });
            group.attributes().forEach(GroupAdmin::requireValidQuota);
        }
        List<SubscriptionGroupConfig> updated =
                wanted.stream().map(this::applyAttributeChanges).toList();
        confirmations.requireReplicas();
        updated.forEach(group -> groups.charges().saving(group, reply));
        groups.putAll(updated);
        updated.forEach(group -> log.info("group settings changed settings={}", group));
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
                                attributes.put(key.substring(1), value);
                            } else if (key.startsWith("-")) {
                                attributes.remove(key.substring(1));
                            } else {
                                attributes.put(key, value);
                            }
                        });
        return wanted.toBuilder().attributes(attributes).build();
    }

    private static void requireValidQuota(String signedKey, String value) {
        String key = signedKey.startsWith("+") ? signedKey.substring(1) : signedKey;
        if (!key.startsWith("quota.")) {
            return;
        }
        Optional<String> problem =
                Quota.ATTRIBUTES.contains(key)
                        ? Quota.problem(key, value)
                        : Optional.of(
                                "is not known; known are " + String.join(", ", Quota.ATTRIBUTES));
        if (problem.isPresent()) {
            throw new RequestRefused(
                    ResponseCode.INVALID_PARAMETER,
                    "group attribute '" + key + "' " + problem.get());
        }
    }

    /** Handles GET_SUBSCRIPTIONGROUP_CONFIG (352). */
    void show(RemotingCommand request, Reply reply) {
        String name = GroupHeader.read(request.fields()).group();
        SubscriptionGroupConfig group = groups.findOrNull(name);
        if (group == null) {
            reply.fail(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                    "subscription group [" + name + "] does not exist");
            return;
        }
        reply.succeedWith(SubscriptionGroupConfigJson.body(group));
    }

    /** Handles GET_ALL_SUBSCRIPTIONGROUP_CONFIG (201), optionally paged. */
    void showAll(RemotingCommand request, Reply reply) {
        var header = GetAllSubscriptionGroupRequestHeader.read(request.fields());
        SubscriptionGroupTable table = groups.table();
        int total = table.groups().size();
        SubscriptionGroupTable page =
                header.maxGroupNum() <= 0
                        ? table
                        : new SubscriptionGroupTable(
                                table.dataVersion(),
                                page(table.groups(), header.groupSeq(), header.maxGroupNum()),
                                table.forbiddenTable());
        reply.send(
                RemotingCommand.response(
                        ResponseCode.SUCCESS,
                        null,
                        new GetAllSubscriptionGroupResponseHeader(total),
                        page.toJson()));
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
        var header = DeleteSubscriptionGroupRequestHeader.read(request.fields());
        confirmations.requireReplicas();
        if (groups.remove(header.groupName(), deletedWith.apply(header))) {
            log.info(
                    "group deleted group={} withOffsets={}",
                    header.groupName(),
                    header.cleanOffset());
        }
        stats.removeGroup(header.groupName());
        confirmations.answer(reply);
    }
}
