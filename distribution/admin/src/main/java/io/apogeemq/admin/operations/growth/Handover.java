package io.apogeemq.admin.operations.growth;

import io.apogeemq.admin.operations.group.GroupEdit;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.Cluster;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.remoting.protocol.growth.GroupOffsets;
import io.apogeemq.remoting.protocol.growth.Setting;
import io.apogeemq.remoting.protocol.growth.SettingScope;
import io.apogeemq.remoting.protocol.growth.TopicWork;
import io.apogeemq.remoting.protocol.growth.Work;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Gives a broker what others hold for a topic: its settings, and the messages that go with it. Each
 * feature of a broker lists its own, so none is known here. Every method can be repeated.
 *
 * @param target name of that broker
 */
record Handover(Session session, String target) {
    /**
     * Copies the settings of a topic and its groups. A group may serve other topics at the target, so
     * it keeps there what an operator has set.
     *
     * @param sources where they differ, the first counts that has more than the default
     */
    void settings(String topic, Collection<String> readers, Collection<String> sources) {
        copy(topic, readers, sources, it -> true);
    }

    /** For a topic that opens much later: a setting in it may be gone by then, and a copy would stay. */
    void groups(String topic, Collection<String> readers, String source) {
        copy(topic, readers, List.of(source), it -> it.topic().isEmpty());
    }

    /** A group that has not started reads no topic that would take it along. It keeps the time of its creation. */
    void unstartedGroups(String source) {
        Brokers brokers = session.brokers();
        AdminClient admin = brokers.admin();
        for (var group :
                brokers.ask(source, it -> admin.cluster().contents(it).groups()).values()) {
            if (group.start().isKnown()
                    && !group.start().hasBegun()
                    && !brokers.ask(target, it -> GroupEdit.exists(admin, it, group.groupName()))) {
                brokers.tell(target, it -> admin.groups().update(it, GroupEdit.copyOf(group)));
            }
        }
    }

    private void copy(
            String topic,
            Collection<String> readers,
            Collection<String> sources,
            Predicate<Setting> isDue) {
        Brokers brokers = session.brokers();
        Set<String> groups = new HashSet<>(readers);
        read(sources, new SettingScope(topic, Set.of())).forEach(it -> groups.add(it.group()));
        var scope = new SettingScope(topic, groups);
        Map<String, Setting> wanted = new LinkedHashMap<>();
        for (Setting it : read(sources, scope)) {
            wanted.merge(it.name(), it, (first, next) -> first.isDefault() ? next : first);
        }
        wanted.values().removeIf(isDue.negate());
        for (Setting present : brokers.settings(target, scope)) {
            if (present.isOfWholeGroup() && !present.isDefault()) {
                Setting other = wanted.remove(present.name());
                if (other != null && !other.equals(present)) {
                    session.report()
                            .say(
                                    "warning: broker '"
                                            + target
                                            + "' keeps its own "
                                            + present.name());
                }
            }
        }
        brokers.tell(
                target,
                it -> brokers.admin().growth().putSettings(it, List.copyOf(wanted.values())));
    }

    private List<Setting> read(Collection<String> sources, SettingScope scope) {
        return sources.stream()
                .flatMap(it -> session.brokers().settings(it, scope).stream())
                .toList();
    }

    /** Copies the messages of {@link Work.Fate#CARRIED} work, and leaves the job to the caller. */
    void carry(String source, Work work, Copying copying, int rate, RecordedPlan recorded) {
        Brokers brokers = session.brokers();
        String topic = work.topic();
        if (copying.find().isEmpty()) {
            // Other groups may consume a group's dead letters, but not its retries.
            List<String> readers =
                    brokers.topic(source, topic).groups().stream()
                            .filter(GroupOffsets::hasAny)
                            .map(GroupOffsets::group)
                            .filter(it -> it.equals(work.group()) || TopicName.isDeadLetter(topic))
                            .toList();
            settings(
                    topic,
                    Stream.concat(Stream.of(work.group()), readers.stream()).toList(),
                    List.of(source));
            work.needs().forEach(needed -> create(source, needed));
            create(source, topic);
            readers.forEach(group -> claim(brokers.topic(target, topic), group));
        }
        List<CopyRange> finished = brokers.topic(source, topic).offsetsOf(work.group()).finished();
        copying.start(
                new CopyOrder(
                        copying.name(),
                        source,
                        topic,
                        topic,
                        true,
                        CopyRange.without(work.ranges(), finished),
                        rate));
        recorded.await(copying::incomplete);
    }

    private void create(String source, String topic) {
        Brokers brokers = session.brokers();
        if (brokers.findTopic(target, topic).isEmpty()) {
            TopicConfig config = brokers.topic(source, topic).config();
            brokers.tell(target, address -> brokers.admin().topics().update(address, config));
        }
    }

    /** An offset makes the messages the group's, whoever else has a right to the name of their topic. */
    private void claim(TopicWork atTarget, String group) {
        if (!atTarget.offsetsOf(group).hasAny()) {
            Cluster cluster = session.brokers().admin().cluster();
            List<Long> begins = atTarget.begins();
            session.brokers()
                    .tell(
                            target,
                            address -> {
                                for (int id = 0; id < begins.size(); id++) {
                                    cluster.contents(address)
                                            .commit(group, atTarget.topic(), id, begins.get(id));
                                }
                            });
        }
    }
}
