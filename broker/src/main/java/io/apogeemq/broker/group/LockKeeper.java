package io.apogeemq.broker.group;

import io.apogeemq.remoting.code.Reason;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.lock.LockBatchRequestBody;
import io.apogeemq.remoting.server.Reply;
import java.util.function.Supplier;

/** What a broker does about queue locks beside noting them in {@link QueueLocks}; by default nothing. */
public interface LockKeeper {
    /** Without a controller, nobody takes over the locks. */
    LockKeeper IN_MEMORY = new LockKeeper() {};

    /** Clients with an old route may take this broker for the master. */
    LockKeeper ELECTED_SLAVE =
            new LockKeeper() {
                @Override
                public void requireReady() {
                    throw Reason.SLAVE.refusal("only its master locks queues");
                }
            };

    /** @throws RequestRefused if this broker does not know who holds the locks */
    default void requireReady() {}

    /** Sends the answer once these locks are safe. */
    default void locked(LockBatchRequestBody held, Reply reply, Supplier<RemotingCommand> answer) {
        reply.send(answer.get());
    }

    /** @throws RequestRefused if the locks stay */
    default void unlock(QueueLocks locks, LockBatchRequestBody given) {
        requireReady();
        locks.unlock(given.consumerGroup(), given.clientId(), given.mqSet());
    }
}
