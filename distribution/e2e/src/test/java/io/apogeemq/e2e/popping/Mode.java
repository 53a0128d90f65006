package io.apogeemq.e2e.popping;

import io.apogeemq.client.consumer.ConsumerBuilder;
import io.apogeemq.client.consumer.MessageListener;
import io.apogeemq.client.consumer.PullConsumer;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.consumer.SimpleConsumer;
import io.apogeemq.common.group.MessageModel;
import java.nio.file.Path;

/** The ways to consume, behind one listener. */
enum Mode {
    PUSH,
    ORDERLY,
    BROADCAST,
    PULL,
    POP,
    ORDERLY_POP,
    LITE,
    SIMPLE,
    SIMPLE_LITE;

    boolean isLite() {
        return this == LITE || this == SIMPLE_LITE;
    }

    ConsumerBuilder<?, ?> builder(MessageListener listener, Path folder) {
        return switch (this) {
            case PUSH -> PushConsumer.builder().listener(listener);
            case ORDERLY -> PushConsumer.builder().orderly(listener);
            case BROADCAST ->
                    PushConsumer.builder()
                            .messageModel(MessageModel.BROADCASTING)
                            .offsetDirectory(folder)
                            .listener(listener);
            case PULL -> PullConsumer.builder();
            case POP -> PushConsumer.builder().pop().listener(listener);
            case ORDERLY_POP -> PushConsumer.builder().pop().orderly(listener);
            case LITE -> PushConsumer.builder().lite().listener(listener);
            case SIMPLE -> SimpleConsumer.builder();
            case SIMPLE_LITE -> SimpleConsumer.builder().lite();
        };
    }
}
