package io.apogeemq.admin.cli.all;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.CommandList;
import io.apogeemq.admin.cli.backup.BackupCommand;
import io.apogeemq.admin.cli.cluster.AcknowledgeLoss;
import io.apogeemq.admin.cli.cluster.ArchiveCommands;
import io.apogeemq.admin.cli.cluster.BrokerStatus;
import io.apogeemq.admin.cli.cluster.CheckNodes;
import io.apogeemq.admin.cli.cluster.CleanBrokerMetadata;
import io.apogeemq.admin.cli.cluster.CleanUp;
import io.apogeemq.admin.cli.cluster.ClusterList;
import io.apogeemq.admin.cli.cluster.ControllerMembers;
import io.apogeemq.admin.cli.cluster.DoctorCommand;
import io.apogeemq.admin.cli.cluster.ElectMaster;
import io.apogeemq.admin.cli.cluster.Epochs;
import io.apogeemq.admin.cli.cluster.FoundCluster;
import io.apogeemq.admin.cli.cluster.FreeDisk;
import io.apogeemq.admin.cli.cluster.HaStatusCommand;
import io.apogeemq.admin.cli.cluster.InSyncSets;
import io.apogeemq.admin.cli.cluster.KeyValues;
import io.apogeemq.admin.cli.cluster.ServerSettings;
import io.apogeemq.admin.cli.cluster.StatsAll;
import io.apogeemq.admin.cli.cluster.StatusCommand;
import io.apogeemq.admin.cli.cluster.StoreVerify;
import io.apogeemq.admin.cli.cluster.UpdateBrokerConfig;
import io.apogeemq.admin.cli.cluster.WritePermission;
import io.apogeemq.admin.cli.divert.ListCopyJobs;
import io.apogeemq.admin.cli.divert.TopicDivert;
import io.apogeemq.admin.cli.flow.PauseGroup;
import io.apogeemq.admin.cli.flow.QuotaList;
import io.apogeemq.admin.cli.flow.UpdateQuota;
import io.apogeemq.admin.cli.group.BrokerConsumeStats;
import io.apogeemq.admin.cli.group.CloneGroupOffset;
import io.apogeemq.admin.cli.group.ConsumerConnections;
import io.apogeemq.admin.cli.group.ConsumerProgress;
import io.apogeemq.admin.cli.group.ConsumerStates;
import io.apogeemq.admin.cli.group.DeleteSubGroup;
import io.apogeemq.admin.cli.group.ExplainConsumer;
import io.apogeemq.admin.cli.group.GetConsumerConfig;
import io.apogeemq.admin.cli.group.ListGroups;
import io.apogeemq.admin.cli.group.ProducerConnections;
import io.apogeemq.admin.cli.group.ProducersOfBroker;
import io.apogeemq.admin.cli.group.ResetOffset;
import io.apogeemq.admin.cli.group.SetConsumeMode;
import io.apogeemq.admin.cli.group.SkipAccumulated;
import io.apogeemq.admin.cli.group.SkipMessage;
import io.apogeemq.admin.cli.group.UpdateSubGroup;
import io.apogeemq.admin.cli.growth.BrokerDrain;
import io.apogeemq.admin.cli.growth.TopicExpand;
import io.apogeemq.admin.cli.growth.TopicMove;
import io.apogeemq.admin.cli.growth.TopicSwitch;
import io.apogeemq.admin.cli.message.ConsumeMessage;
import io.apogeemq.admin.cli.message.DismissDeadLetters;
import io.apogeemq.admin.cli.message.ListDeadLetters;
import io.apogeemq.admin.cli.message.PrintMessages;
import io.apogeemq.admin.cli.message.QueryConsumeQueue;
import io.apogeemq.admin.cli.message.QueryMessageById;
import io.apogeemq.admin.cli.message.QueryMessageByKey;
import io.apogeemq.admin.cli.message.QueryMessageByOffset;
import io.apogeemq.admin.cli.message.QueryMessageByUniqueKey;
import io.apogeemq.admin.cli.message.QueryMessageTrace;
import io.apogeemq.admin.cli.message.RedriveDeadLetters;
import io.apogeemq.admin.cli.message.ResumeTransaction;
import io.apogeemq.admin.cli.message.SendMessage;
import io.apogeemq.admin.cli.message.ShowDeadLetter;
import io.apogeemq.admin.cli.message.TimerList;
import io.apogeemq.admin.cli.message.TimerRecall;
import io.apogeemq.admin.cli.message.TransactionList;
import io.apogeemq.admin.cli.metadata.Apply;
import io.apogeemq.admin.cli.metadata.ExportConfigs;
import io.apogeemq.admin.cli.metadata.ExportMetadata;
import io.apogeemq.admin.cli.metadata.ImportMetadata;
import io.apogeemq.admin.cli.metadata.UpdateLists;
import io.apogeemq.admin.cli.migrate.CloseCheck;
import io.apogeemq.admin.cli.migrate.Migrate;
import io.apogeemq.admin.cli.migrate.MigrateCheck;
import io.apogeemq.admin.cli.migrate.SwitchCheck;
import io.apogeemq.admin.cli.migrate.SwitchFinish;
import io.apogeemq.admin.cli.pipe.ConsumeCommand;
import io.apogeemq.admin.cli.pipe.ProduceCommand;
import io.apogeemq.admin.cli.salvage.SalvageCommand;
import io.apogeemq.admin.cli.setup.ChangeNodes;
import io.apogeemq.admin.cli.setup.InitCluster;
import io.apogeemq.admin.cli.setup.RenewCertificates;
import io.apogeemq.admin.cli.setup.ReplaceNode;
import io.apogeemq.admin.cli.setup.WriteContext;
import io.apogeemq.admin.cli.standby.StandbyForget;
import io.apogeemq.admin.cli.standby.StandbyPromote;
import io.apogeemq.admin.cli.standby.StandbyRejoin;
import io.apogeemq.admin.cli.standby.StandbyStatus;
import io.apogeemq.admin.cli.topic.DeleteTopic;
import io.apogeemq.admin.cli.topic.ShowLiteTopics;
import io.apogeemq.admin.cli.topic.TopicClusterList;
import io.apogeemq.admin.cli.topic.TopicList;
import io.apogeemq.admin.cli.topic.TopicRoute;
import io.apogeemq.admin.cli.topic.TopicStatus;
import io.apogeemq.admin.cli.topic.UpdateOrderConf;
import io.apogeemq.admin.cli.topic.UpdateTopic;
import io.apogeemq.admin.cli.topic.UpdateTopicPerm;
import io.apogeemq.admin.cli.user.ChangeAcls;
import io.apogeemq.admin.cli.user.ChangeUsers;
import io.apogeemq.admin.cli.user.CopyUsers;
import io.apogeemq.admin.cli.user.ExplainAccess;
import io.apogeemq.admin.cli.user.ShowUsers;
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
                SwitchFinish.command(),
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
