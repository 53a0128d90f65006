package io.apogeemq.e2e.differential;

import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.differential.Wire.Answer;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.admin.ConsumeStats;

/** Copies the offset of a group with an open pop to another group, as Apache's {@code cloneGroupOffset} does. */
final class ClonePlay extends PoppingPlay {
    ClonePlay(Stage stage) {
        super(stage);
    }

    @Override
    void play() {
        String copy = group("copy", "");
        send();
        send();
        require(ack(awaitPop(2).get(1)));
        Deadline.await(() -> shownOffset() > 0, () -> "the group shows no progress");

        require(commit(copy, topic, 0, shownOffset()));

        seen.see("offset of a clone", committed(copy, topic, 0));
    }

    private long shownOffset() {
        Answer stats = call(RequestCode.GET_CONSUME_STATS, "consumerGroup", group, "topic", topic);
        return WireJson.read(stats.body(), ConsumeStats.class)
                .offsetTable()
                .get(new MessageQueue(topic, BROKER, 0))
                .consumerOffset();
    }
}
