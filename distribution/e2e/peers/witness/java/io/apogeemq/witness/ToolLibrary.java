package io.apogeemq.witness;

import java.util.TreeMap;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;

/** Calls of the peer's admin library that its dashboard makes, and its mqadmin has no command for. */
final class ToolLibrary {
    private ToolLibrary() {}

    /** Starts a consumer that runs until the process ends. */
    static void consume(String nameServers, String topic, String group) throws Exception {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group);
        consumer.setNamesrvAddr(nameServers);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener(
                (MessageListenerConcurrently)
                        (messages, context) -> ConsumeConcurrentlyStatus.CONSUME_SUCCESS);
        consumer.start();
    }

    /** Prints the offsets that the members report (223) and the time spans of the queues (303). */
    static void inspect(String nameServers, String topic, String group) throws Exception {
        DefaultMQAdminExt admin = new DefaultMQAdminExt();
        admin.setNamesrvAddr(nameServers);
        admin.setInstanceName("library-" + System.nanoTime());
        admin.start();
        try {
            for (var span : admin.queryConsumeTimeSpan(topic, group)) {
                Witness.say(
                        String.format(
                                "span %s %d min=%d max=%d consumed=%d waiting=%b",
                                span.getMessageQueue().getBrokerName(),
                                span.getMessageQueue().getQueueId(),
                                span.getMinTimeStamp(),
                                span.getMaxTimeStamp(),
                                span.getConsumeTimeStamp(),
                                span.getDelayTime() > 0));
            }
            for (var offsets : admin.getConsumeStatus(topic, group, "").values()) {
                new TreeMap<>(offsets)
                        .forEach(
                                (queue, offset) ->
                                        Witness.say(
                                                "offset "
                                                        + queue.getBrokerName()
                                                        + " "
                                                        + queue.getQueueId()
                                                        + " "
                                                        + offset));
            }
        } finally {
            admin.shutdown();
        }
    }
}
