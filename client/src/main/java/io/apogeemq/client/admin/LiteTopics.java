package io.apogeemq.client.admin;

import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.protocol.lite.ListLiteTopicsHeader;
import io.apogeemq.remoting.protocol.lite.LiteTopicPage;
import io.apogeemq.remoting.protocol.route.BrokerData;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Lists and reads the lite topics of a parent topic. Threads and errors: see {@link AdminClient}. */
public final class LiteTopics {
    private final AdminCalls calls;
    private final Topics topics;

    LiteTopics(AdminCalls calls, Topics topics) {
        this.calls = calls;
        this.topics = topics;
    }

    /** One page, from all masters of the parent. Its cost does not depend on how many lite topics there are. */
    public LiteTopicList list(ListLiteTopicsHeader asked) {
        Map<String, LiteTopicPage> pages = new HashMap<>();
        for (BrokerData broker : topics.route(asked.topic()).brokerDatas()) {
            pages.put(broker.brokerName(), onBroker(Topics.addressOf(broker), asked));
        }
        return LiteTopicList.of(pages, asked.limit());
    }

    /** The same from one master. */
    public LiteTopicPage onBroker(String brokerAddress, ListLiteTopicsHeader asked) {
        return calls.ask(
                        "the request for the lite topics of '" + asked.topic() + "'",
                        brokerAddress,
                        RequestCode.LIST_LITE_TOPICS,
                        asked)
                .as(LiteTopicPage.class);
    }

    /** Up to so many of the last messages of a listed lite topic, the oldest first. They have the queue offsets of the parent. */
    public List<LocatedMessage> lastMessages(String parent, LiteTopicList.Row row, int most) {
        String name = LightQueueName.ofChannel(parent, row.channel().name());
        var reader = new TopicReader(calls, name, GroupName.TOOLS_CONSUMER, topics.route(parent));
        var queue = new MessageQueue(name, row.brokerName(), 0);
        long end = row.channel().maxOffset();
        List<LocatedMessage> found = new ArrayList<>();
        for (long offset = Math.max(row.channel().minOffset(), end - most); offset < end; ) {
            PulledMessages pulled = reader.pull(queue, offset, (int) (end - offset));
            for (MessageExt message : pulled.messages()) {
                found.add(new LocatedMessage(row.brokerName(), message));
            }
            offset = pulled.nextOffset() > offset ? pulled.nextOffset() : end;
        }
        return found;
    }
}
