package io.apogeemq.console.session;

import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.console.frame.Site;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.http.HttpError;
import io.apogeemq.http.Request;
import io.apogeemq.http.Response;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * The connections and the site of one user, or of all who have not signed in. Desks share no cache,
 * so nobody sees what another has fetched.
 *
 * <p>Threads: safe for any thread.
 */
final class Desk implements AutoCloseable {
    /** Longer than an open page waits between two refreshes of its figures. */
    private static final Duration REST = Duration.ofSeconds(6);

    private final AtomicInteger serving = new AtomicInteger();
    private volatile long usedNanos = System.nanoTime();
    private final Credentials credentials;
    private final AdminClient admin;
    private final Roster roster;
    private final Function<Desk, Site> sites;
    private volatile Standing standing = Standing.UNKNOWN;
    private Site site; // guarded by this; null until it is needed
    private boolean isClosed; // guarded by this

    Desk(Credentials credentials, AdminClient admin, Fanout fanout, Function<Desk, Site> sites) {
        this.credentials = credentials;
        this.admin = admin;
        this.roster = new Roster(admin, fanout);
        this.sites = sites;
    }

    Credentials credentials() {
        return credentials;
    }

    AdminClient admin() {
        return admin;
    }

    Roster roster() {
        return roster;
    }

    /** What the brokers said when they last answered. */
    Standing standing() {
        return standing;
    }

    /** Asks the brokers. A cluster that does not answer changes nothing. */
    Standing review() {
        Standing now = Standing.ask(admin, roster, credentials.accessKey());
        if (now.isKnown()) {
            standing = now;
        }
        // Its charts would go on reading, and brokers would take them for a client that a rotation
        // must wait for.
        if (now.hasOldPassword()
                && serving.get() == 0
                && System.nanoTime() - usedNanos > REST.toNanos()) {
            clear();
        }
        return now;
    }

    Response handle(Request request) {
        if (credentials.isPresent()) {
            request.allowance().moveTo(credentials.accessKey());
        }
        serving.incrementAndGet();
        try {
            return site().handle(request);
        } finally {
            usedNanos = System.nanoTime();
            serving.decrementAndGet();
        }
    }

    synchronized Site site() {
        if (isClosed) {
            throw new HttpError(503, "this session has ended; try again");
        }
        if (site == null) {
            site = sites.apply(this);
        }
        return site;
    }

    /** Forgets all that was fetched, and stops fetching until the next request. */
    void clear() {
        Site used;
        synchronized (this) {
            used = site;
            site = null;
        }
        if (used != null) {
            used.close();
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        admin.close(); // first, so that no reading is waited for
        clear();
    }
}
