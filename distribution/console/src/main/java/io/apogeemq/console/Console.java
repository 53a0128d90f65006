package io.apogeemq.console;

import io.apogeemq.admin.cluster.ReplicaSetInventory;
import io.apogeemq.admin.diagnosis.doctor.Doctor;
import io.apogeemq.admin.diagnosis.explain.StalledGroups;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.budget.Account;
import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.console.broker.BrokerDirectory;
import io.apogeemq.console.broker.BrokerPages;
import io.apogeemq.console.broker.ServersPage;
import io.apogeemq.console.broker.SetEdits;
import io.apogeemq.console.frame.Cached;
import io.apogeemq.console.frame.Guard;
import io.apogeemq.console.frame.Policy;
import io.apogeemq.console.frame.Room;
import io.apogeemq.console.frame.Site;
import io.apogeemq.console.group.GroupDirectory;
import io.apogeemq.console.message.MessageFinder;
import io.apogeemq.console.overview.OverviewPage;
import io.apogeemq.console.overview.SearchPage;
import io.apogeemq.console.overview.TrendPages;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.console.session.Entrance;
import io.apogeemq.console.topic.RetentionDirectory;
import io.apogeemq.console.topic.TopicChanges;
import io.apogeemq.console.topic.TopicDirectory;
import io.apogeemq.console.topic.TopicEdits;
import io.apogeemq.console.topic.TopicListPage;
import io.apogeemq.console.topic.TopicPages;
import io.apogeemq.console.user.UserChanges;
import io.apogeemq.console.user.UserPages;
import io.apogeemq.http.HttpError;
import io.apogeemq.http.HttpLimits;
import io.apogeemq.http.HttpPortUnavailable;
import io.apogeemq.http.HttpServer;
import io.apogeemq.remoting.protocol.inspect.Refused;
import io.apogeemq.remoting.transport.EventLoops;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;

/**
 * A running console. Until its first visitor it is only a listening port, so a server that brings
 * it along starts no slower.
 *
 * <p>Threads: safe for any thread. It has one io thread of its own.
 */
public final class Console implements AutoCloseable {
    /** A body holds a message of 4 MiB, also in base64. */
    private static final HttpLimits LIMITS =
            new HttpLimits(256, 8, 16, 6 << 20, Duration.ofSeconds(60));

    private static final Duration FRESH = Duration.ofSeconds(2);

    private final ConsoleConfig config;
    private final Supplier<String> nameServers;

    private final EventLoops loops;
    private final HttpServer server;

    private Entrance entrance; // guarded by this
    private boolean isClosed; // guarded by this

    private Console(ConsoleConfig config, Supplier<String> nameServers, MemoryBudget budget) {
        this.config = config;
        this.nameServers = nameServers;
        this.loops =
                new EventLoops("console-io", 1, EventLoops.Transport.AUTO, budget, config.tls());
        this.server =
                new HttpServer("console", loops, LIMITS, request -> entrance().handle(request));
    }

    /**
     * Starts listening.
     *
     * @param nameServers {@code host:port;host:port}
     * @throws HttpPortUnavailable if it can't
     */
    public static Console start(ConsoleConfig config, String nameServers) {
        return start(config, nameServers, EventLoops.budgetOfThisProcess());
    }

    /** The same beside other servers, whose budget it shares. */
    public static Console start(ConsoleConfig config, String nameServers, MemoryBudget budget) {
        return start(config, () -> nameServers, budget);
    }

    /** The same on a node, whose list of NameServers follows the plan. */
    public static Console start(
            ConsoleConfig config, Supplier<String> nameServers, MemoryBudget budget) {
        var console = new Console(config, nameServers, budget);
        try {
            console.server.start(config.bindAddress(), config.port());
            return console;
        } catch (RuntimeException e) {
            console.close();
            throw e;
        }
    }

    /** Connects to the cluster and starts the charts without waiting for a visitor. */
    public void wake() {
        entrance();
    }

    /** Where a browser on this machine finds it. */
    public String url() {
        String host = server.address().isAnyLocalAddress() ? "localhost" : config.bindAddress();
        return server.scheme()
                + "://"
                + (host.contains(":") ? "[" + host + "]" : host)
                + ":"
                + server.port();
    }

    /** What a visitor on this machine may do without signing in. Others get {@link Policy#PUBLIC}. */
    public Policy policy() {
        return server.address().isLoopbackAddress() ? usersPolicy() : Policy.PUBLIC;
    }

    @Override
    public void close() {
        Entrance opened;
        synchronized (this) {
            if (isClosed) {
                return;
            }
            isClosed = true;
            opened = entrance;
        }
        server.close();
        if (opened != null) {
            opened.close();
        }
        loops.close();
    }

    /** Takes only HTTPS from now on. */
    public void requireTls() {
        loops.tls().enforce();
    }

    Site site() {
        return entrance().anonymousSite();
    }

    private Policy usersPolicy() {
        return config.isReadOnly() ? Policy.READ_ONLY : Policy.FULL;
    }

    private synchronized Entrance entrance() {
        if (isClosed) {
            throw new HttpError(503, "the console is stopping");
        }
        if (entrance == null) {
            Set<String> hosts = new HashSet<>(config.hosts());
            hosts.add(config.bindAddress());
            entrance =
                    new Entrance(
                            new Guard(policy(), hosts, config.clients()),
                            usersPolicy(),
                            server.port(),
                            new Room(loops.budget()),
                            this::connect,
                            Console::declare);
        }
        return entrance;
    }

    /** Never with the credentials of this process: they would be every visitor's. */
    private AdminClient connect(Credentials visitors) {
        return AdminClient.connect(
                        nameServers.get(),
                        settings ->
                                settings.changingNameServers(nameServers)
                                        .credentials(visitors)
                                        .tls(config.tls().client())
                                        .ioThreads(1))
                .waiting(ReplicaSetInventory.PATIENCE, notice -> {});
    }

    private static void declare(Site all, AdminClient admin, Roster roster, Account payer) {
        Cached<GroupDirectory> groups =
                all.cached(
                        FRESH,
                        () -> GroupDirectory.read(admin, roster),
                        it -> it.groups().size(),
                        payer);
        Cached<BrokerDirectory> brokers =
                all.cached(FRESH, () -> BrokerDirectory.read(roster.survey()));
        Cached<TopicDirectory> topics =
                all.cached(
                        FRESH,
                        () -> TopicDirectory.read(admin, roster),
                        it -> it.topics().size(),
                        payer);
        new OverviewPage(
                all,
                new Doctor(roster.survey(), Refused.PATIENCE)
                        .refinedBy(new StalledGroups(admin, roster.fanout())),
                brokers,
                topics,
                groups,
                new TrendPages(all, admin, roster, groups, payer));
        new SearchPage(all, brokers, topics, groups, new MessageFinder(admin, roster));
        Cached<RetentionDirectory> retentions =
                all.cached(
                        FRESH,
                        () -> RetentionDirectory.read(admin, roster),
                        it -> it.millis().size(),
                        payer);
        new TopicListPage(all, topics, retentions);
        all.asset("edit.js");
        new TopicEdits(all, admin, roster);
        new TopicChanges(all, admin, roster, topics);
        new TopicPages(all, admin, roster, topics, groups, retentions);
        new BrokerPages(all, admin, brokers);
        new SetEdits(all, admin, roster);
        new ServersPage(all, roster.survey());
        all.doubtAbsence(() -> roster.all().masters().missing());
        new UserPages(all, admin, roster);
        new UserChanges(all, admin, roster);
        MessagingPages.declare(all, admin, roster, groups);
    }
}
