package io.apogeemq.console;

import io.apogeemq.admin.doctor.Doctor;
import io.apogeemq.admin.fanout.Fanout;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.console.broker.BrokerCensus;
import io.apogeemq.console.broker.BrokerDirectory;
import io.apogeemq.console.broker.BrokerPages;
import io.apogeemq.console.frame.Cached;
import io.apogeemq.console.frame.Guard;
import io.apogeemq.console.frame.Policy;
import io.apogeemq.console.frame.Site;
import io.apogeemq.console.group.GroupDirectory;
import io.apogeemq.console.overview.OverviewPage;
import io.apogeemq.console.overview.SearchPage;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.console.topic.TopicChanges;
import io.apogeemq.console.topic.TopicDirectory;
import io.apogeemq.console.topic.TopicListPage;
import io.apogeemq.console.topic.TopicPages;
import io.apogeemq.http.HttpError;
import io.apogeemq.http.HttpLimits;
import io.apogeemq.http.HttpPortUnavailable;
import io.apogeemq.http.HttpServer;
import io.apogeemq.remoting.transport.EventLoops;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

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
    private final String nameServers;
    private final Fanout fanout = new Fanout();
    private final EventLoops loops;
    private final HttpServer server;

    private Site site; // guarded by this
    private boolean isClosed; // guarded by this

    private Console(ConsoleConfig config, String nameServers) {
        this.config = config;
        this.nameServers = nameServers;
        this.loops = new EventLoops("console-io", 1, EventLoops.Transport.AUTO, config.tls());
        this.server = new HttpServer("console", loops, LIMITS, request -> site().handle(request));
    }

    /**
     * Starts listening.
     *
     * @param nameServers {@code host:port;host:port}
     * @throws HttpPortUnavailable if it can't
     */
    public static Console start(ConsoleConfig config, String nameServers) {
        var console = new Console(config, nameServers);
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
        site();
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

    /** What a visitor on this machine may do. Others never get more than {@link Policy#PUBLIC}. */
    public Policy policy() {
        if (!server.address().isLoopbackAddress()) {
            return Policy.PUBLIC;
        }
        return config.isReadOnly() ? Policy.READ_ONLY : Policy.FULL;
    }

    @Override
    public void close() {
        Site opened;
        synchronized (this) {
            if (isClosed) {
                return;
            }
            isClosed = true;
            opened = site;
        }
        server.close();
        if (opened != null) {
            opened.close();
        }
        loops.close();
    }

    synchronized Site site() {
        if (isClosed) {
            throw new HttpError(503, "the console is stopping");
        }
        if (site == null) {
            site = build();
        }
        return site;
    }

    private Site build() {
        Set<String> hosts = new HashSet<>(config.hosts());
        hosts.add(config.bindAddress());
        AdminClient admin =
                AdminClient.connect(nameServers, settings -> settings.tls(config.tls().client()));
        var all = new Site(new Guard(policy(), hosts), nameServers);
        all.onClose(admin::close);
        var roster = new Roster(admin, fanout);
        Cached<GroupDirectory> groups = all.cached(FRESH, () -> GroupDirectory.read(admin, roster));
        Cached<BrokerDirectory> brokers = all.cached(FRESH, new BrokerCensus(admin, roster)::take);
        Cached<TopicDirectory> topics = all.cached(FRESH, () -> TopicDirectory.read(admin, roster));
        new OverviewPage(all, new Doctor(admin, fanout), brokers, topics, groups);
        new SearchPage(all, brokers, topics, groups);
        new TopicListPage(all, topics);
        new TopicChanges(all, admin, topics);
        new TopicPages(all, admin, roster, groups);
        new BrokerPages(all, admin, brokers);
        MessagingPages.declare(all, admin, roster, groups);
        return all;
    }
}
