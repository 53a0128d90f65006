package io.apogeemq.remoting.tls;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** Checks the files that settings name, without using them. Threads: any that may block on the disk. */
public final class TlsFiles {
    private TlsFiles() {}

    /**
     * When each file of certificates stops working, in milliseconds since 1970.
     *
     * @throws TlsException if a file can't be used
     */
    public static Map<String, Long> expiries(TlsSettings settings) {
        Map<String, Long> expiries = new TreeMap<>();
        ServerTls server = settings.server();
        if (server.mode() != TlsMode.DISABLED) {
            server.keys().ifPresent(it -> addIdentity(it, expiries));
            if (server.verifiesClients()
                    && server.clientCertificate() != ServerTls.ClientCertificate.NONE) {
                server.trusted().ifPresent(it -> addTrusted(it, expiries));
            }
        }
        ClientTls client = settings.client();
        if (client.isEnabled()) {
            client.keys().ifPresent(it -> addIdentity(it, expiries));
            if (client.check() != ClientTls.Check.NOTHING) {
                client.trusted().ifPresent(it -> addTrusted(it, expiries));
            }
        }
        return expiries;
    }

    private static void addIdentity(KeyFiles keys, Map<String, Long> expiries) {
        Identity identity =
                Identity.of(
                        PemFile.read(keys.certificate()),
                        PemFile.read(keys.key()),
                        keys.password());
        ends(identity.chain())
                .min()
                .ifPresent(it -> expiries.put(keys.certificate().toString(), it));
    }

    /** An old authority stays in the file while its successor is brought in, so the last one counts. */
    private static void addTrusted(Path file, Map<String, Long> expiries) {
        ends(PemFile.read(file).certificates())
                .max()
                .ifPresent(it -> expiries.putIfAbsent(file.toString(), it));
    }

    private static LongStream ends(List<X509Certificate> certificates) {
        return certificates.stream().mapToLong(it -> it.getNotAfter().toInstant().toEpochMilli());
    }
}
