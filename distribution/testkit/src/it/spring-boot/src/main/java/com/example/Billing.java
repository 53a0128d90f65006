package com.example;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.spring.annotation.RocketMQMessageListener;
import org.apache.rocketmq.spring.core.RocketMQListener;
import org.springframework.stereotype.Service;

@Service
@RocketMQMessageListener(topic = "orders", consumerGroup = "billing", maxReconsumeTimes = 16)
public class Billing implements RocketMQListener<String> {
    private final List<String> seen = new CopyOnWriteArrayList<>();

    @Override
    public void onMessage(String order) {
        seen.add(order);
        if (order.equals("unpayable")) {
            throw new IllegalStateException("can't bill " + order);
        }
    }

    public int deliveriesOf(String order) {
        return Collections.frequency(seen, order);
    }
}
