package io.apogeemq.namesrv.route;

import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.namesrv.AddWritePermOfBrokerResponseHeader;
import io.apogeemq.remoting.protocol.namesrv.DeleteTopicInNamesrvRequestHeader;
import io.apogeemq.remoting.protocol.namesrv.WipeWritePermOfBrokerResponseHeader;
import io.apogeemq.remoting.protocol.namesrv.WritePermRequestHeader;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.protocol.topic.TopicHeader;
import io.apogeemq.remoting.server.Reply;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes by operators: topics (216, 217) and write permission of brokers (205, 327).
 *
 * <p>Source: wire spec, requests-namesrv, sections 11 and 12. Unlike RocketMQ, restoring the write
 * permission restores the registered permissions.
 *
 * <p>Threads: registry.
 */
public final class RouteAdminProcessor {
    private static final Logger log = LoggerFactory.getLogger(RouteAdminProcessor.class);

    private final RouteTable routes;

    public RouteAdminProcessor(RouteTable routes) {
        this.routes = routes;
    }

    /**
     * Whether a deletion has nothing to do. Our brokers withdraw a topic before they confirm its
     * deletion, so a tool succeeds here with the rights that it had there. On the io thread.
     */
    public boolean hasNoRoute(RemotingCommand deletion) {
        var header = deletion.fields().as(DeleteTopicInNamesrvRequestHeader.class);
        RouteSnapshot now = routes.snapshot();
        return now.topics().find(header.topic()).stream()
                .flatMap(known -> known.brokerNames().stream())
                .map(name -> now.requireGroup(name).cluster())
                .noneMatch(
                        cluster ->
                                header.clusterName().isEmpty()
                                        || cluster.equals(header.clusterName()));
    }

    /** DELETE_TOPIC_IN_NAMESRV (216). */
    public void deleteTopic(RemotingCommand request, Reply reply) {
        DeleteTopicInNamesrvRequestHeader header =
                request.fields().as(DeleteTopicInNamesrvRequestHeader.class);
        if (reply.rights()
                .isPublic()) { // it had no route; a newer one is not this sender's to delete
            reply.succeed();
            return;
        }
        routes.deleteTopic(header.topic(), header.clusterName());
        log.info(
                "deletion of a topic requested topic={} cluster={}",
                header.topic(),
                header.clusterName());
        reply.succeed();
    }

    /** REGISTER_TOPIC_IN_NAMESRV (217). */
    public void registerTopic(RemotingCommand request, Reply reply) {
        String topic = request.fields().as(TopicHeader.class).topic();
        List<QueueData> queues = BodyReading.read(request, TopicRouteData::fromJson).queueDatas();
        for (QueueData here : queues) {
            if (routes.snapshot().group(here.brokerName()).isEmpty()) {
                throw RequestRefused.invalid(
                        "topic '"
                                + topic
                                + "' can't be registered on broker '"
                                + here.brokerName()
                                + "', which is unknown here; nothing was changed");
            }
        }
        if (!routes.addTopic(topic, queues)) {
            throw RequestRefused.busy(
                    "the registry is full: topic '"
                            + topic
                            + "' does not fit; raise the heap of this name server (-Xmx)");
        }
        log.debug("topic registered topic={} brokers={}", topic, queues.size());
        reply.succeed();
    }

    /** WIPE_WRITE_PERM_OF_BROKER (205). */
    public void wipeWritePermission(RemotingCommand request, Reply reply) {
        String brokerName = request.fields().as(WritePermRequestHeader.class).brokerName();
        int topics = setClosedForWriting(brokerName, true);
        reply.succeed(new WipeWritePermOfBrokerResponseHeader(topics));
    }

    /** ADD_WRITE_PERM_OF_BROKER (327). */
    public void addWritePermission(RemotingCommand request, Reply reply) {
        String brokerName = request.fields().as(WritePermRequestHeader.class).brokerName();
        int topics = setClosedForWriting(brokerName, false);
        reply.succeed(new AddWritePermOfBrokerResponseHeader(topics));
    }

    /** RETIRE_BROKER_NAME (30088). */
    public void retire(RemotingCommand request, Reply reply) {
        String brokerName = request.fields().as(WritePermRequestHeader.class).brokerName();
        routes.retire(brokerName);
        log.info("a replica set was retired broker={}", brokerName);
        reply.succeed();
    }

    private int setClosedForWriting(String brokerName, boolean closed) {
        int topics = routes.setClosedForWriting(brokerName, closed);
        log.info(
                "writing to a broker was {} broker={} topics={}",
                closed ? "closed" : "opened",
                brokerName,
                topics);
        return topics;
    }
}
