package io.apogeemq.namesrv.controller;

import io.apogeemq.common.concurrent.Workers;
import io.apogeemq.namesrv.controller.model.BrokerGroup;
import io.apogeemq.namesrv.controller.model.Member;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;

/**
 * Tells all members of a group who is master and in sync, when that has changed. A notice may be lost:
 * brokers also ask.
 *
 * <p>Threads: safe for any thread.
 */
final class RoleNotices {
    private final Caller client;
    private final Workers executor;

    /**
     * @param executor sends the notices
     */
    RoleNotices(Caller client, Workers executor) {
        this.client = client;
        this.executor = executor;
    }

    void send(BrokerGroup group) {
        executor.tryExecute(
                () -> {
                    for (Member member : group.members().values()) {
                        if (!member.address().isEmpty()) {
                            client.oneway(
                                    member.address(),
                                    RemotingCommand.request(
                                            RequestCode.NOTIFY_BROKER_ROLE_CHANGED,
                                            GroupAnswers.master(group),
                                            GroupAnswers.inSync(group).toJson()));
                        }
                    }
                });
    }
}
