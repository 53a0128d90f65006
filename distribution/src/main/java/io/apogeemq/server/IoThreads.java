package io.apogeemq.server;

import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.remoting.tls.TlsClient;
import io.apogeemq.remoting.tls.TlsException;
import io.apogeemq.remoting.tls.TlsMode;
import io.apogeemq.remoting.tls.TlsSettings;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.remoting.transport.EventLoops.Transport;
import java.util.function.Consumer;

/** Starts the io threads of a server process, with its TLS. */
final class IoThreads {
    private IoThreads() {}

    /**
     * @throws TlsException if the process could not work with its certificates; one that works in
     *     plaintext starts with a warning, as RocketMQ does
     */
    static EventLoops start(
            int threads, Transport transport, ConfigValues values, Consumer<String> warn) {
        TlsSettings tls = tls(values);
        tls.warnings().forEach(warn);
        if (tls.client().isEnabled()) {
            try (var client = new TlsClient(tls.client())) {
                client.prepare();
            }
        }
        var loops = new EventLoops("io", threads, transport, tls);
        try {
            loops.tls().prepare();
        } catch (TlsException e) {
            if (tls.mode() == TlsMode.ENFORCING) {
                loops.close();
                throw e;
            }
            warn.accept("TLS is refused until this is mended: " + e.getMessage());
        }
        return loops;
    }

    static TlsSettings tls(ConfigValues values) {
        return TlsSettings.ofServer(values, System.getProperties());
    }
}
