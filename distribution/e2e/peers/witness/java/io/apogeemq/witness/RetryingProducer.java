package io.apogeemq.witness;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;

/**
 * Sends each message until it is acknowledged, as careful applications do. In each round a sender also
 * repeats a request of the round before, as if its answer had been lost.
 *
 * <pre>
 * arguments      name server list, then a sender each: TOPIC:MESSAGES_PER_REQUEST
 * standard in    a line begins the next round; its end stops the senders
 * standard out   @round NUMBER SENDER              its repeat and some more requests are acknowledged
 *                @acks TOPIC BODY OFFSET_ID ...    at the end: each message of each acknowledged request
 * </pre>
 */
public final class RetryingProducer {
    private static final int STOPPED = -1;
    private static final int REQUESTS_PER_ROUND = 5;
    private static final long PACE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final DefaultMQProducer producer = new DefaultMQProducer("retrying");
    private final Queue<String> acks = new ConcurrentLinkedQueue<>();
    private volatile int round;

    private RetryingProducer() {}

    public static void main(String[] arguments) throws Exception {
        new RetryingProducer().run(arguments);
        System.exit(0);
    }

    private void run(String[] arguments) throws Exception {
        producer.setNamesrvAddr(arguments[0]);
        producer.setPollNameServerInterval(500);
        producer.start();
        List<Thread> senders = new ArrayList<>();
        for (int i = 1; i < arguments.length; i++) {
            String sender = arguments[i];
            senders.add(new Thread(() -> sendOnAndOn(sender), sender));
        }
        senders.forEach(Thread::start);
        BufferedReader input =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (int next = 1; input.readLine() != null; next++) {
            round = next;
        }
        round = STOPPED;
        for (Thread sender : senders) {
            sender.join();
        }
        Witness.say("@acks " + String.join(" ", acks));
    }

    private void sendOnAndOn(String sender) {
        List<Message> toRepeat = List.of();
        int current = 0;
        int inRound = 0;
        for (int number = 0; round != STOPPED; number++) {
            if (round > current) {
                current++;
                inRound = 0;
                sendUntilAcknowledged(toRepeat);
            }
            List<Message> request = request(sender, number);
            sendUntilAcknowledged(request);
            if (++inRound == REQUESTS_PER_ROUND) {
                toRepeat = request;
                Witness.say("@round " + current + " " + sender);
            }
        }
    }

    private static List<Message> request(String sender, int number) {
        String[] topicAndSize = sender.split(":", -1);
        List<Message> messages = new ArrayList<>();
        for (int i = 0; i < Integer.parseInt(topicAndSize[1]); i++) {
            String body = "apache-" + sender + "-" + number + "-" + i;
            messages.add(new Message(topicAndSize[0], body.getBytes(StandardCharsets.UTF_8)));
        }
        return messages;
    }

    private void sendUntilAcknowledged(List<Message> request) {
        do {
            LockSupport.parkNanos(PACE_NANOS);
        } while (!isAcknowledged(request));
    }

    private boolean isAcknowledged(List<Message> request) {
        SendResult result;
        try {
            result = request.size() == 1 ? producer.send(request.get(0)) : producer.send(request);
        } catch (Exception e) {
            LockSupport.parkNanos(10 * PACE_NANOS); // there is no master
            return false;
        }
        if (result.getSendStatus() != SendStatus.SEND_OK) {
            return false;
        }
        String[] offsetIds = result.getOffsetMsgId().split(",", -1);
        for (int i = 0; i < request.size(); i++) {
            Message message = request.get(i);
            String body = new String(message.getBody(), StandardCharsets.UTF_8);
            acks.add(message.getTopic() + " " + body + " " + offsetIds[i]);
        }
        return true;
    }
}
