package io.apogeemq.broker.repair;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.member.GroupMembers;
import io.apogeemq.common.access.AccessRules;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.concurrent.Workers;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.access.AccessKeys;
import io.apogeemq.remoting.access.Guard;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.replica.ReadLogRequestHeader;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.Server;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.store.replica.CommonHistory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers READ_LOG, also before the broker serves: members that start at once may each need a record of the other.
 * It listens on the port of the VIP channel then. The main port stays closed, because controllers, masters and probes
 * take an open one for a running broker.
 *
 * <p>Threads: one at a time opens and closes. Owns {@code lend} and {@code lend-read} in between.
 */
public final class LogLender implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(LogLender.class);

    /** How far the port of the VIP channel is below the main one. */
    static final int PORTS_BELOW = 2;

    /** In the answer to READ_LOG: the addresses of the other members at the site of the lender. */
    static final String MEMBERS_FIELD = "members";

    /** Most starts are over by then, and open no port. */
    private static final Duration DELAY = Duration.ofSeconds(1);

    private static final Duration PORT_POLL = Duration.ofMillis(10);
    private static final int PORT_POLLS = 500;
    private static final int MAX_READ_BYTES = 1 << 20;
    private static final int QUEUED_READS = 64;

    private final BrokerIdentity identity;
    private final CommonHistory.Log ownLog;
    private final OtherMembers members;
    private final Machine machine;
    private EarlyPort early; // null: the broker serves

    public LogLender(
            BrokerIdentity identity,
            CommonHistory.Log ownLog,
            OtherMembers members,
            Machine machine) {
        this.identity = identity;
        this.ownLog = ownLog;
        this.members = members;
        this.machine = machine;
    }

    void readLog(RemotingCommand request, Reply reply) {
        var header = request.fields().as(ReadLogRequestHeader.class);
        GroupMembers.requireSameName(identity, header.clusterName(), header.brokerName());
        if (header.from() < 0 || header.maxBytes() <= 0) {
            throw RequestRefused.invalid(
                    "from '"
                            + header.from()
                            + "' must be at least 0, and maxBytes '"
                            + header.maxBytes()
                            + "' at least 1");
        }
        try {
            ByteBuffer read =
                    ownLog.read(header.from(), Math.min(header.maxBytes(), MAX_READ_BYTES));
            byte[] bytes = new byte[read.limit()];
            read.get(0, bytes);
            var history = members.historyAt(header.from());
            String neighbours = String.join(";", members.atThisSite());
            reply.succeed(
                    out -> {
                        history.write(out);
                        out.put(MEMBERS_FIELD, neighbours);
                    },
                    bytes);
        } catch (IOException e) {
            reply.fail(ResponseCode.SYSTEM_ERROR, "the log can't be read: " + e.getMessage());
        }
    }

    /** Listens from a moment on until {@link #close}. Call while the broker's ports are closed. */
    public void open(String bindAddress, ConfigValues settings) {
        if (early == null && members.mayExist()) {
            early = new EarlyPort(bindAddress, settings);
        }
    }

    /** Frees the port. */
    @Override
    public void close() {
        if (early != null) {
            early.close();
            early = null;
        }
    }

    private final class EarlyPort {

        private final int port = identity.port() - PORTS_BELOW;
        private final long dueNanos = machine.clock().nanoTime() + DELAY.toNanos();
        private final String bindAddress;
        private final ConfigValues settings;
        private final Loop thread;
        // written by: lend; null until it listens
        private Guard guard;
        private Workers readers;
        private Server server;

        EarlyPort(String bindAddress, ConfigValues settings) {
            this.bindAddress = bindAddress;
            this.settings = settings;
            this.thread =
                    machine.loop(
                            "lend",
                            this::listen,
                            e ->
                                    log.warn(
                                            "no member can read this log yet why={}",
                                            e.getMessage()));
            thread.start();
        }

        private long listen() {
            long left = dueNanos - machine.clock().nanoTime();
            if (left > 0 || guard != null) {
                return left > 0 ? left : Loop.UNTIL_WOKEN;
            }
            guard =
                    machine.guard(
                            AccessConfig.of(settings),
                            () -> settings.bool(AccessKeys.LOG_ONLY),
                            identity.brokerName() + "@" + identity.address(),
                            identity.clusterName());
            // The first user may have been deleted, or have another password by now.
            guard.useRules(() -> AccessRules.NONE);
            readers = machine.workers("lend-read", 1, QUEUED_READS);
            ProcessorTable requests =
                    ProcessorTable.guardedBy(guard)
                            .limitingParsing(code -> false)
                            .on(
                                    RequestCode.READ_LOG,
                                    LogLender.this::readLog,
                                    Permission.SERVER,
                                    readers)
                            .build()
                            .refusingOthers(
                                    ResponseCode.SERVICE_NOT_AVAILABLE, "this broker is starting");
            var config = ServerConfig.of(bindAddress, List.of(port));
            Server built = machine.server(config, requests, ConnectionListener.NONE);
            built.start();
            server = built;
            return Loop.UNTIL_WOKEN;
        }

        void close() {
            thread.close();
            if (server != null) {
                server.close();
                // Without epoll, a closed port is free only after the next turn of its io thread.
                for (int i = 0; i < PORT_POLLS && !isFree(); i++) {
                    machine.clock().awaitEnd(new CompletableFuture<>(), PORT_POLL);
                }
            }
            if (readers != null) {
                readers.close();
                guard.close();
            }
        }

        private boolean isFree() {
            try {
                machine.listen(bindAddress, port).close();
                return true;
            } catch (IOException taken) {
                return false;
            }
        }
    }
}
