package io.apogeemq.broker.retry;

import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.IO;
import static io.apogeemq.remoting.code.RequestCode.CONSUMER_SEND_MSG_BACK;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.delay.DelayFeature;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.common.topic.TopicName;

/** Takes back the messages that a consumer could not process. */
public final class RetryFeature {
    public RetryFeature(Core core, DelayFeature delays) {
        FeatureHost host = core.host();
        core.holds(TopicName.RETRY_PREFIX); // consumed where they are, like any other topic
        var sendBack =
                host.onMaster(() -> new SendBackProcessor(core, delays.deliveries().copier()));
        host.serve(CONSUMER_SEND_MSG_BACK, sendBack, SendBackProcessor.PERMISSION, IO, MASTER);
    }
}
