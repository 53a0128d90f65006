package io.apogeemq.remoting.client;

import io.apogeemq.common.concurrent.Daemons;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Looks up host names. A failover must not need DNS, so a name that is {@link #keep kept} gets its last known
 * address at once, while DNS is asked for the next time. Java 17's own cache can't serve stale entries.
 *
 * <p>Threads: any. Each kept name has at most one thread that waits for DNS.
 */
public final class HostNames {
    public static final HostNames OF_PROCESS =
            new HostNames(InetAddress::getAllByName, HostNames::inBackground);

    /** A new role asks a dozen times, and on a busy machine each start of a thread would delay it. */
    private static final Executor THREADS =
            new ThreadPoolExecutor(
                    0,
                    Integer.MAX_VALUE,
                    1,
                    TimeUnit.SECONDS,
                    new SynchronousQueue<>(),
                    Daemons.named("resolve"));

    interface Dns {
        InetAddress[] ask(String host) throws UnknownHostException;
    }

    private static final class Kept {
        final AtomicBoolean isAsked = new AtomicBoolean();
        volatile InetAddress address; // null: DNS has never known it
    }

    private final Dns dns;
    private final Executor background;
    private final Map<String, Kept> kept = new ConcurrentHashMap<>();

    HostNames(Dns dns, Executor background) {
        this.dns = dns;
        this.background = background;
    }

    /** Only for the few names in a server's settings, since none is forgotten. */
    public void keep(String host) {
        kept.putIfAbsent(host, new Kept());
    }

    /** May block for seconds, unless the name is kept and was found before. */
    public InetAddress lookUp(String host) throws UnknownHostException {
        Kept name = kept.get(host);
        if (name == null) {
            return dns.ask(host)[0];
        }
        if (name.address == null) {
            askNow(host);
        } else if (!host.equals(name.address.getHostAddress()) && !name.isAsked.getAndSet(true)) {
            background.execute(() -> refresh(host, name));
        }
        return name.address;
    }

    /** All addresses of a name. May block for seconds. */
    List<InetAddress> askNow(String host) throws UnknownHostException {
        List<InetAddress> found = List.of(dns.ask(host));
        Kept name = kept.get(host);
        if (name != null) {
            name.address = found.get(0);
        }
        return found;
    }

    private void refresh(String host, Kept name) {
        try {
            askNow(host);
        } catch (UnknownHostException outage) {
            // The last address stays.
        } finally {
            name.isAsked.set(false);
        }
    }

    static void inBackground(Runnable lookUp) {
        THREADS.execute(lookUp);
    }
}
