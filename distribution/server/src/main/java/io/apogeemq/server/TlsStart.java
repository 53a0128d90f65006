package io.apogeemq.server;

import io.apogeemq.common.access.AddressSet;
import io.apogeemq.common.access.IpAddress;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.remoting.access.AccessKeys;
import io.apogeemq.remoting.server.ConnectionLimit;
import io.apogeemq.remoting.tls.TlsClient;
import io.apogeemq.remoting.tls.TlsException;
import io.apogeemq.remoting.tls.TlsMode;
import io.apogeemq.remoting.tls.TlsServer;
import io.apogeemq.remoting.tls.TlsSettings;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.remoting.transport.EventLoops.Transport;
import io.apogeemq.server.ServerProgram.Start;
import java.net.InetAddress;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reads the TLS settings of a process and tries its certificates, so that a mistake shows at the start.
 *
 * <p>Errors: {@link TlsException} if the process could not work. One that can work in plaintext starts
 * with a warning, as RocketMQ does.
 */
final class TlsStart {
    private TlsStart() {}

    /** The io threads of a server, with its TLS and its load balancers. */
    static EventLoops ioThreads(
            int threads, Transport transport, ConfigValues values, Consumer<String> warn) {
        TlsSettings tls = settings(values);
        var loops = new EventLoops("io", threads, transport, tls);
        loops.balancers().trust(balancers(values, warn), ConnectionLimit.ofThisProcess());
        try {
            tls.warnings().forEach(warn);
            if (loops.tlsClient().isPresent()) {
                loops.tlsClient().get().prepare();
            }
            prepare(loops.tls(), warn);
            return loops;
        } catch (TlsException e) {
            loops.close();
            throw e;
        }
    }

    /**
     * The same for a program without a broker. They end with the process, and can {@link #rehearse} its start.
     *
     * @param reading reads the settings again
     */
    static EventLoops ioThreads(
            Start start, int threads, ConfigValues values, Supplier<ConfigValues> reading) {
        EventLoops loops = ioThreads(threads, Transport.AUTO, values, start.warnings()::add);
        rehearse(start.parts().add(loops), reading);
        return loops;
    }

    private static AddressSet balancers(ConfigValues values, Consumer<String> warn) {
        AddressSet listed = AddressSet.parse(values.text(AccessKeys.TRUSTED_BALANCER_ADDRESSES));
        if (listed.contains(IpAddress.of(InetAddress.getLoopbackAddress()))) {
            warn.accept(
                    "trustedBalancerAddresses includes loopback, so servers and tools on this machine are refused there;"
                            + " let the balancer connect from an address of its own, such as 127.0.0.2, and list only that");
        }
        return listed;
    }

    static TlsSettings settings(ConfigValues values) {
        return TlsSettings.ofServer(values, System.getProperties());
    }

    /** For a program that has no file of settings. */
    static TlsSettings checkedSettings(Map<String, String> environment, Consumer<String> warn) {
        TlsSettings tls = TlsSettings.ofServer(environment, System.getProperties());
        tls.warnings().forEach(warn);
        if (tls.client().isEnabled()) {
            try (var client = new TlsClient(tls.client())) {
                client.prepare();
            }
        }
        try (var server = new TlsServer(tls)) {
            prepare(server, warn);
        }
        return tls;
    }

    private static void prepare(TlsServer server, Consumer<String> warn) {
        try {
            server.prepare();
        } catch (TlsException e) {
            if (server.mode() == TlsMode.ENFORCING) {
                throw e;
            }
            warn.accept("TLS is refused until this is mended: " + e.getMessage());
        }
    }

    /** Lets the doctor find out whether the process would start with its files as they are then. */
    static void rehearse(EventLoops loops, Supplier<ConfigValues> reading) {
        loops.watch().rehearsal().readSettingsBy(() -> settings(reading.get()));
    }
}
