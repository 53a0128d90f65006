package io.apogeemq.admin.all;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.CommandList;
import io.apogeemq.admin.backup.BackupCommand;
import io.apogeemq.admin.cluster.AcknowledgeLoss;
import io.apogeemq.admin.cluster.ArchiveCommands;
import io.apogeemq.admin.cluster.BrokerStatus;
import io.apogeemq.admin.cluster.CheckNodes;
import io.apogeemq.admin.cluster.CleanBrokerMetadata;
import io.apogeemq.admin.cluster.CleanUp;
import io.apogeemq.admin.cluster.ClusterList;
import io.apogeemq.admin.cluster.ControllerMembers;
import io.apogeemq.admin.cluster.DoctorCommand;
import io.apogeemq.admin.cluster.ElectMaster;
import io.apogeemq.admin.cluster.Epochs;
import io.apogeemq.admin.cluster.FoundCluster;
import io.apogeemq.admin.cluster.FreeDisk;
import io.apogeemq.admin.cluster.HaStatusCommand;
import io.apogeemq.admin.cluster.InSyncSets;
import io.apogeemq.admin.cluster.KeyValues;
import io.apogeemq.admin.cluster.ServerSettings;
import io.apogeemq.admin.cluster.StatsAll;
import io.apogeemq.admin.cluster.StatusCommand;
import io.apogeemq.admin.cluster.StoreVerify;
import io.apogeemq.admin.cluster.UpdateBrokerConfig;
import io.apogeemq.admin.cluster.WritePermission;
import io.apogeemq.admin.divert.ListCopyJobs;
import io.apogeemq.admin.divert.TopicDivert;
import io.apogeemq.admin.flow.PauseGroup;
import io.apogeemq.admin.flow.QuotaList;
import io.apogeemq.admin.flow.UpdateQuota;
import io.apogeemq.admin.group.BrokerConsumeStats;
import io.apogeemq.admin.group.CloneGroupOffset;
import io.apogeemq.admin.group.ConsumerConnections;
import io.apogeemq.admin.group.ConsumerProgress;
import io.apogeemq.admin.group.ConsumerStates;
import io.apogeemq.admin.group.DeleteSubGroup;
import io.apogeemq.admin.group.ExplainConsumer;
import io.apogeemq.admin.group.GetConsumerConfig;
import io.apogeemq.admin.group.ListGroups;
import io.apogeemq.admin.group.ProducerConnections;
import io.apogeemq.admin.group.ProducersOfBroker;
import io.apogeemq.admin.group.ResetOffset;
import io.apogeemq.admin.group.SetConsumeMode;
import io.apogeemq.admin.group.SkipAccumulated;
import io.apogeemq.admin.group.SkipMessage;
import io.apogeemq.admin.group.UpdateSubGroup;
import io.apogeemq.admin.growth.BrokerDrain;
import io.apogeemq.admin.growth.TopicExpand;
import io.apogeemq.admin.growth.TopicMove;
import io.apogeemq.admin.growth.TopicSwitch;
import io.apogeemq.admin.message.ConsumeMessage;
import io.apogeemq.admin.message.DismissDeadLetters;
import io.apogeemq.admin.message.ListDeadLetters;
import io.apogeemq.admin.message.PrintMessages;
import io.apogeemq.admin.message.QueryConsumeQueue;
import io.apogeemq.admin.message.QueryMessageById;
import io.apogeemq.admin.message.QueryMessageByKey;
import io.apogeemq.admin.message.QueryMessageByOffset;
import io.apogeemq.admin.message.QueryMessageByUniqueKey;
import io.apogeemq.admin.message.QueryMessageTrace;
import io.apogeemq.admin.message.RedriveDeadLetters;
import io.apogeemq.admin.message.ResumeTransaction;
import io.apogeemq.admin.message.SendMessage;
import io.apogeemq.admin.message.ShowDeadLetter;
import io.apogeemq.admin.message.TimerList;
import io.apogeemq.admin.message.TimerRecall;
import io.apogeemq.admin.message.TransactionList;
import io.apogeemq.admin.metadata.Apply;
import io.apogeemq.admin.metadata.ExportConfigs;
import io.apogeemq.admin.metadata.ExportMetadata;
import io.apogeemq.admin.metadata.ImportMetadata;
import io.apogeemq.admin.metadata.UpdateLists;
import io.apogeemq.admin.migrate.CloseCheck;
import io.apogeemq.admin.migrate.Migrate;
import io.apogeemq.admin.migrate.MigrateCheck;
import io.apogeemq.admin.migrate.SwitchCheck;
import io.apogeemq.admin.pipe.ConsumeCommand;
import io.apogeemq.admin.pipe.ProduceCommand;
import io.apogeemq.admin.salvage.SalvageCommand;
import io.apogeemq.admin.setup.ChangeNodes;
import io.apogeemq.admin.setup.InitCluster;
import io.apogeemq.admin.setup.RenewCertificates;
import io.apogeemq.admin.setup.ReplaceNode;
import io.apogeemq.admin.setup.WriteContext;
import io.apogeemq.admin.standby.StandbyForget;
import io.apogeemq.admin.standby.StandbyPromote;
import io.apogeemq.admin.standby.StandbyRejoin;
import io.apogeemq.admin.standby.StandbyStatus;
import io.apogeemq.admin.topic.DeleteTopic;
import io.apogeemq.admin.topic.ShowLiteTopics;
import io.apogeemq.admin.topic.TopicClusterList;
import io.apogeemq.admin.topic.TopicList;
import io.apogeemq.admin.topic.TopicRoute;
import io.apogeemq.admin.topic.TopicStatus;
import io.apogeemq.admin.topic.UpdateOrderConf;
import io.apogeemq.admin.topic.UpdateTopic;
import io.apogeemq.admin.topic.UpdateTopicPerm;
import io.apogeemq.admin.user.ChangeAcls;
import io.apogeemq.admin.user.ChangeUsers;
import io.apogeemq.admin.user.CopyUsers;
import io.apogeemq.admin.user.ExplainAccess;
import io.apogeemq.admin.user.ShowUsers;
import java.util.List;

/** The commands of this module, in the order of the help text. */
public final class AllCommands implements CommandList {
    @Override
    public List<Command> commands() {
        return List.of(
                UpdateTopic.command(),
                UpdateTopicPerm.command(),
                UpdateOrderConf.command(),
                DeleteTopic.command(),
                TopicList.command(),
                TopicRoute.command(),
                TopicStatus.command(),
                ShowLiteTopics.list(),
                ShowLiteTopics.status(),
                TopicClusterList.command(),
                ListGroups.command(),
                UpdateSubGroup.command(),
                DeleteSubGroup.command(),
                SetConsumeMode.command(),
                ConsumerProgress.command(),
                ExplainConsumer.command(),
                ConsumerConnections.command(),
                ConsumerStates.command(),
                ProducerConnections.command(),
                ProducersOfBroker.command(),
                GetConsumerConfig.command(),
                BrokerConsumeStats.command(),
                ResetOffset.command(),
                SkipAccumulated.command(),
                SkipMessage.command(),
                CloneGroupOffset.command(),
                InitCluster.command(),
                CheckNodes.command(),
                FoundCluster.command(),
                ChangeNodes.add(),
                ChangeNodes.remove(),
                ChangeNodes.spread(),
                ReplaceNode.command(),
                RenewCertificates.command(),
                StatusCommand.command(),
                ClusterList.command(),
                DoctorCommand.command(),
                BrokerStatus.command(),
                HaStatusCommand.command(),
                StandbyStatus.command(),
                StandbyPromote.command(),
                StandbyRejoin.command(),
                StandbyForget.command(),
                WritePermission.wipe(),
                WritePermission.add(),
                ServerSettings.ofNameServers(),
                ServerSettings.updateNameServers(),
                KeyValues.update(),
                KeyValues.delete(),
                InSyncSets.command(),
                Epochs.command(),
                ElectMaster.command(),
                CleanBrokerMetadata.command(),
                ControllerMembers.show(),
                ControllerMembers.add(),
                ControllerMembers.remove(),
                ServerSettings.ofControllers(),
                ServerSettings.updateControllers(),
                MigrateCheck.command(),
                Migrate.command(),
                TopicSwitch.command(),
                SwitchCheck.command(),
                CloseCheck.command(),
                StatsAll.command(),
                BrokerStatus.ofSettings(),
                UpdateBrokerConfig.command(),
                StoreVerify.command(),
                AcknowledgeLoss.command(),
                SalvageCommand.command(),
                ArchiveCommands.status(),
                ArchiveCommands.adopt(),
                ArchiveCommands.remove(),
                ArchiveCommands.forget(),
                ArchiveCommands.release(),
                BackupCommand.command(),
                FreeDisk.command(),
                CleanUp.ofExpiredLog(),
                CleanUp.ofExpiredQueues(),
                CleanUp.ofUnusedTopics(),
                ChangeUsers.create(),
                ChangeUsers.update(),
                ChangeUsers.delete(),
                WriteContext.command(),
                ShowUsers.getUser(),
                ShowUsers.listUser(),
                CopyUsers.users(),
                ChangeAcls.create(),
                ChangeAcls.update(),
                ChangeAcls.delete(),
                ShowUsers.getAcl(),
                ShowUsers.listAcl(),
                CopyUsers.acls(),
                ExplainAccess.command(),
                Apply.command(),
                ExportMetadata.command(),
                ImportMetadata.command(),
                ExportConfigs.command(),
                UpdateLists.ofTopics(),
                UpdateLists.ofGroups(),
                UpdateQuota.command(),
                QuotaList.command(),
                PauseGroup.pause(),
                PauseGroup.resume(),
                TopicDivert.command(),
                ListCopyJobs.command(),
                TopicExpand.command(),
                TopicMove.command(),
                BrokerDrain.command(),
                ProduceCommand.command(),
                ConsumeCommand.command(),
                SendMessage.command(),
                ConsumeMessage.command(),
                PrintMessages.ofTopic(),
                PrintMessages.ofQueue(),
                QueryMessageById.command(),
                QueryMessageByKey.command(),
                QueryMessageByUniqueKey.command(),
                QueryMessageByOffset.command(),
                QueryMessageTrace.command(),
                QueryConsumeQueue.command(),
                TimerList.command(),
                TimerRecall.command(),
                TransactionList.command(),
                ResumeTransaction.command(),
                ListDeadLetters.command(),
                ShowDeadLetter.command(),
                RedriveDeadLetters.command(),
                DismissDeadLetters.command());
    }
}
