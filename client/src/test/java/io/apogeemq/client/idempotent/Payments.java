package io.apogeemq.client.idempotent;

import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import java.net.InetSocketAddress;

/** Messages as a listener gets them. */
final class Payments {
    private static final InetSocketAddress HOST = new InetSocketAddress("127.0.0.1", 10911);

    private Payments() {}

    static MessageExt withId(String uniqueId) {
        return with(
                MessageProperties.builder()
                        .put(PropertyKeys.UNIQUE_KEY, uniqueId)
                        .put("payment", uniqueId)
                        .put("orderId", "order-1")
                        .put("cents", "100")
                        .build());
    }

    static MessageExt with(MessageProperties properties) {
        return new MessageExt(
                "payments", 0, 0, 0, 0, 0, 1, HOST, 2, HOST, 0, 0, 0, new byte[0], properties, 100);
    }
}
