package io.apogeemq.remoting.protocol.copyjob;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;

/**
 * Body of DIVERT_BACKLOG (30063): what a group has not consumed of a topic goes to another topic of the same broker. The answer
 * is a {@link CopyJobList} with the job.
 *
 * @param targetGroup starts at the beginning of the target topic, unless it has offsets there
 * @param messagesPerSecond maximum rate, or {@link CopyOrder#UNLIMITED}
 * @param force also if the group consumes in order, or the copies may not fit on the disk
 * @param dryRun only check, and answer with the job as it would start; the target need not exist
 */
public record DivertOrder(
        String group,
        String topic,
        String targetGroup,
        String targetTopic,
        @Wire.Default(CopyOrder.UNLIMITED) int messagesPerSecond,
        boolean force,
        boolean dryRun)
        implements BoundBody {

    /** The name of the job on every broker. */
    public static String jobName(String group, String topic, String targetTopic) {
        return "divert:" + group + ":" + topic + ":" + targetTopic;
    }

    public String jobName() {
        return jobName(group, topic, targetTopic);
    }

    public DivertOrder asDryRun() {
        return new DivertOrder(
                group, topic, targetGroup, targetTopic, messagesPerSecond, force, true);
    }
}
