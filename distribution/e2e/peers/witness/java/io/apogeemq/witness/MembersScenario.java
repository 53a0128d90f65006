package io.apogeemq.witness;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.common.message.MessageExt;

/**
 * Starts a push consumer for each line {@code GROUP TOPIC TAGS STYLE INSTANCE}, until an empty one.
 * The styles are {@code concurrent}, which hangs on the body "poison", and {@code orderly}, which
 * keeps failing on it.
 */
final class MembersScenario {
    private MembersScenario() {}

    static String run(Bench bench) throws Exception {
        int members = 0;
        for (String line = bench.nextLine(); !line.isEmpty(); line = bench.nextLine()) {
            String[] words = line.split(" ", -1);
            DefaultMQPushConsumer consumer = bench.pushConsumer(words[0]);
            consumer.subscribe(words[1], words[2]);
            if (words[3].equals("orderly")) {
                consumer.registerMessageListener(
                        (MessageListenerOrderly) (messages, context) -> fail(messages));
            } else {
                consumer.registerMessageListener(
                        (MessageListenerConcurrently) (messages, context) -> hang(messages));
            }
            consumer.setInstanceName(words[4]);
            consumer.start();
            members++;
            bench.note("started " + words[0]);
        }
        return "members=" + members;
    }

    private static ConsumeOrderlyStatus fail(List<MessageExt> messages) {
        return isPoison(messages)
                ? ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT
                : ConsumeOrderlyStatus.SUCCESS;
    }

    private static ConsumeConcurrentlyStatus hang(List<MessageExt> messages) {
        while (isPoison(messages) && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(TimeUnit.MINUTES.toNanos(1));
        }
        return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
    }

    private static boolean isPoison(List<MessageExt> messages) {
        return new String(messages.get(0).getBody(), StandardCharsets.UTF_8).equals("poison");
    }
}
