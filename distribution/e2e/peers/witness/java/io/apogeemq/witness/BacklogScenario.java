package io.apogeemq.witness;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.common.message.MessageExt;

/**
 * Starts a push consumer for each line {@code GROUP TOPIC}, until an empty one. A group whose name ends in "orderly"
 * or "pop" consumes that way. Each fails on the body "poison", and notes each other body.
 */
final class BacklogScenario {
    private BacklogScenario() {}

    static String run(Bench bench) throws Exception {
        for (String line = bench.nextLine(); !line.isEmpty(); line = bench.nextLine()) {
            String[] words = line.split(" ", -1);
            String group = words[0];
            DefaultMQPushConsumer consumer = bench.member(group);
            consumer.subscribe(words[1], "*");
            consumer.setMaxReconsumeTimes(1);
            if (group.endsWith("pop")) { // 4.9 lacks the method
                consumer.getClass()
                        .getMethod("setClientRebalance", boolean.class)
                        .invoke(consumer, false);
            }
            if (group.endsWith("orderly")) {
                consumer.registerMessageListener(
                        (MessageListenerOrderly)
                                (messages, context) ->
                                        consume(bench, group, messages)
                                                ? ConsumeOrderlyStatus.SUCCESS
                                                : ConsumeOrderlyStatus
                                                        .SUSPEND_CURRENT_QUEUE_A_MOMENT);
            } else {
                consumer.registerMessageListener(
                        (MessageListenerConcurrently)
                                (messages, context) ->
                                        consume(bench, group, messages)
                                                ? ConsumeConcurrentlyStatus.CONSUME_SUCCESS
                                                : ConsumeConcurrentlyStatus.RECONSUME_LATER);
            }
            consumer.start();
        }
        return "";
    }

    private static boolean consume(Bench bench, String group, List<MessageExt> messages) {
        String body = new String(messages.get(0).getBody(), StandardCharsets.UTF_8);
        if (body.equals("poison")) {
            // A popped message becomes a dead letter only after hours.
            return group.endsWith("pop") && messages.get(0).getReconsumeTimes() > 0;
        }
        bench.note(group + " " + body);
        return true;
    }
}
