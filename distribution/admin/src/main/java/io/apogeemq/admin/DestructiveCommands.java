package io.apogeemq.admin;

import java.util.List;
import java.util.Map;
import java.util.Set;

/** Tells which command lines can delete something, or skip or give up messages. Threads: pure functions. */
final class DestructiveCommands {
    /** Settings and files count, since they can shorten a retention. Only apply never does that. */
    private static final Set<String> ALWAYS =
            Set.of(
                    """
                    deleteTopic deleteSubGroup deleteUser deleteAcl deleteKvConfig
                    resetOffsetByTime skipAccumulatedMessage skipMessage cloneGroupOffset
                    dlqDismiss timerRecall topicDivert topicMove brokerDrain
                    deleteExpiredCommitLog cleanExpiredCQ cleanUnusedTopic acknowledgeLoss
                    archiveRemove archiveForget archiveRelease
                    electMaster cleanBrokerMetadata removeController removeNode replaceNode
                    standbyPromote standbyRejoin standbyForget migrate
                    updateBrokerConfig updateTopicList updateSubGroupList importMetadata
                    """
                            .split("\\s+"));

    private static final Map<String, List<String>> WITH_OPTION =
            Map.of(
                    "updateTopic",
                    List.of("attributes", "dropUnconsumed"),
                    "updateSubGroup",
                    List.of("attributes", "retryQueueNums"),
                    "backup",
                    List.of("keep"),
                    "copyJobs",
                    List.of("forget", "release"),
                    "topicExpand",
                    List.of("ignoreGroup", "force"),
                    "topicSwitch",
                    List.of("ignoreGroup", "force"),
                    "foundCluster",
                    List.of("force", "restored", "longest", "without"));

    private DestructiveCommands() {}

    static boolean include(Command command, Arguments typed) {
        if (typed.has("dryRun") || typed.has("status")) {
            return false;
        }
        return ALWAYS.contains(command.name())
                || WITH_OPTION.getOrDefault(command.name(), List.of()).stream()
                        .anyMatch(typed::has);
    }
}
