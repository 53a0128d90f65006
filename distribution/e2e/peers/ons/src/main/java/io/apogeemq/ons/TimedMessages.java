package io.apogeemq.ons;

import com.aliyun.openservices.ons.api.Action;
import com.aliyun.openservices.ons.api.Consumer;
import com.aliyun.openservices.ons.api.Message;
import com.aliyun.openservices.ons.api.ONSFactory;
import com.aliyun.openservices.ons.api.Producer;
import com.aliyun.openservices.ons.api.PropertyKeyConst;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Sends timed messages with Aliyun's client, and exits with 0 if all come, none early. It takes a NameServer and a topic. */
public final class TimedMessages {
    private static final int MESSAGES = 6;
    private static final long DELAY_MILLIS = 5000;

    private TimedMessages() {}

    public static void main(String[] arguments) throws InterruptedException {
        String topic = arguments[1];
        var settings = new Properties();
        settings.put(PropertyKeyConst.NAMESRV_ADDR, arguments[0]);
        settings.put(PropertyKeyConst.GROUP_ID, "GID_timed");
        settings.put(PropertyKeyConst.AccessKey, "cloud");
        settings.put(PropertyKeyConst.SecretKey, "a cloud's secret");
        settings.put(PropertyKeyConst.MsgTraceSwitch, "false");
        settings.put(PropertyKeyConst.SendMsgTimeoutMillis, "30000");
        BlockingQueue<Boolean> hasWaited = new LinkedBlockingQueue<>();
        Consumer consumer = ONSFactory.createConsumer(settings);
        consumer.subscribe(
                topic,
                "*",
                (message, context) -> {
                    hasWaited.add(
                            message.getStartDeliverTime() > 0
                                    && System.currentTimeMillis() >= message.getStartDeliverTime());
                    return Action.CommitMessage;
                });
        consumer.start();
        Producer producer = ONSFactory.createProducer(settings);
        producer.start();
        for (int i = 0; i < MESSAGES; i++) {
            var message = new Message(topic, "tag", new byte[1]);
            message.setStartDeliverTime(System.currentTimeMillis() + DELAY_MILLIS);
            producer.send(message);
        }
        for (int i = 0; i < MESSAGES; i++) {
            Boolean waited = hasWaited.poll(1, TimeUnit.MINUTES);
            if (!Boolean.TRUE.equals(waited)) {
                System.out.println(
                        waited == null
                                ? "a message is missing"
                                : "a message is early, or lacks its time");
                System.exit(1);
            }
        }
        System.exit(0);
    }
}
