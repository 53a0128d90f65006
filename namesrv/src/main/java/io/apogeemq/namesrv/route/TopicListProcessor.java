package io.apogeemq.namesrv.route;

import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.namesrv.GetTopicsByClusterRequestHeader;
import io.apogeemq.remoting.protocol.namesrv.TopicList;
import io.apogeemq.remoting.server.Reply;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Lists topics: all (206), by cluster (224), system topics (304), and by unit (311 to 313).
 *
 * <p>Source: wire spec, requests-namesrv, section 10.
 *
 * <p>Threads: admin, since a list can be long; takes no lock.
 */
public final class TopicListProcessor {
    private final RouteTable routes;
    private final Supplier<RouteRules> rules;

    public TopicListProcessor(RouteTable routes, Supplier<RouteRules> rules) {
        this.routes = routes;
        this.rules = rules;
    }

    /** GET_ALL_TOPIC_LIST_FROM_NAMESERVER (206). */
    public void all(RemotingCommand request, Reply reply) {
        require(rules.get().enableAllTopicList(), "enableAllTopicList");
        answer(request, reply, topic -> true);
    }

    /** GET_TOPICS_BY_CLUSTER (224); an unknown cluster has none. */
    public void ofCluster(RemotingCommand request, Reply reply) {
        require(rules.get().enableTopicList(), "enableTopicList");
        String cluster = request.fields().as(GetTopicsByClusterRequestHeader.class).cluster();
        Set<String> brokerNames =
                new HashSet<>(routes.snapshot().clusters().getOrDefault(cluster, List.of()));
        answer(
                request,
                reply,
                topic -> topic.brokerNames().stream().anyMatch(brokerNames::contains));
    }

    /**
     * GET_SYSTEM_TOPIC_LIST_FROM_NS (304): all cluster and broker names, and any broker's address.
     */
    public void ofSystem(RemotingCommand request, Reply reply) {
        ofSystem(reply, AddressKind.askedFor(request));
    }

    /** The same with this kind of address. */
    public void ofSystem(Reply reply, AddressKind addresses) {
        RouteSnapshot snapshot = routes.snapshot().showing(addresses);
        Set<String> names = new LinkedHashSet<>();
        snapshot.clusters()
                .forEach(
                        (cluster, brokerNames) -> {
                            names.add(cluster);
                            names.addAll(brokerNames);
                        });
        names.addAll(routes.borrowed().lenders().keySet());
        String someBroker =
                snapshot.groups().values().stream()
                        .findFirst()
                        .map(BrokerGroup::someAddress)
                        .orElse("");
        reply.succeedWith(new TopicList(new ArrayList<>(names), someBroker));
    }

    /** GET_UNIT_TOPIC_LIST (311). */
    public void units(RemotingCommand request, Reply reply) {
        answerByFlag(request, reply, flag -> (flag & TopicConfig.UNIT) != 0);
    }

    /** GET_HAS_UNIT_SUB_TOPIC_LIST (312). */
    public void withUnitSubscription(RemotingCommand request, Reply reply) {
        answerByFlag(request, reply, flag -> (flag & TopicConfig.UNIT_SUBSCRIPTION) != 0);
    }

    /** GET_HAS_UNIT_SUB_UNUNIT_TOPIC_LIST (313). */
    public void withUnitSubscriptionOnly(RemotingCommand request, Reply reply) {
        answerByFlag(
                request,
                reply,
                flag ->
                        (flag & TopicConfig.UNIT_SUBSCRIPTION) != 0
                                && (flag & TopicConfig.UNIT) == 0);
    }

    private void answerByFlag(RemotingCommand request, Reply reply, IntPredicate wanted) {
        require(rules.get().enableTopicList(), "enableTopicList");
        answer(request, reply, topic -> wanted.test(topic.topicSysFlag()));
    }

    private static void require(boolean isEnabled, String key) {
        if (!isEnabled) {
            throw new RequestRefused(
                    ResponseCode.SYSTEM_ERROR, "disable: set " + key + "=true to enable this list");
        }
    }

    private void answer(RemotingCommand request, Reply reply, Predicate<TopicPlacement> wanted) {
        Map<String, List<String>> lent = routes.borrowed().forAnswerTo(request).topics(request);
        Set<String> names =
                routes.snapshot()
                        .topicNames(
                                wanted.and(
                                        it ->
                                                lent.isEmpty()
                                                        || !lent.keySet()
                                                                .containsAll(it.brokerNames())));
        lent.values().forEach(names::addAll);
        reply.succeedWith(TopicList.of(names));
    }
}
