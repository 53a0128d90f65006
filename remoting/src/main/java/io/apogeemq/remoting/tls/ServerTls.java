package io.apogeemq.remoting.tls;

import java.nio.file.Path;
import java.util.Optional;

/**
 * How a server accepts TLS.
 *
 * @param keys empty: it generates a certificate
 * @param verifiesClients false: any client certificate will do
 * @param trusted the authorities that issue client certificates
 */
record ServerTls(
        TlsMode mode,
        Optional<KeyFiles> keys,
        ClientCertificate clientCertificate,
        boolean verifiesClients,
        Optional<Path> trusted,
        Algorithms algorithms) {

    static final ServerTls DEFAULT =
            new ServerTls(
                    TlsMode.PERMISSIVE,
                    Optional.empty(),
                    ClientCertificate.NONE,
                    true,
                    Optional.empty(),
                    Algorithms.DEFAULT);

    /** Whether clients are asked for a certificate. */
    enum ClientCertificate {
        NONE,
        OPTIONAL,
        REQUIRE
    }
}
