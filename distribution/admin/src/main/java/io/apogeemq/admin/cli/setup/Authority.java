package io.apogeemq.admin.cli.setup;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.remoting.tls.Certificates;
import io.apogeemq.remoting.tls.CertifiedKey;
import io.apogeemq.remoting.tls.KeyFiles;
import io.apogeemq.remoting.tls.Pem;
import io.apogeemq.remoting.tls.StrictClients;
import io.apogeemq.remoting.tls.TlsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.commons.cli.OptionGroup;

/**
 * Where the certificates of nodes come from: the cluster's own CA, or a folder that the operator brings.
 *
 * <p>Threads: immutable. Errors: {@link CommandFailed} or {@link TlsException}, which name the file.
 */
sealed interface Authority {
    String CERTIFICATE_FILE = "ca.pem";
    String KEY_FILE = "ca.key";

    /** What nodes and applications have to trust. */
    List<X509Certificate> trusted();

    /** A certificate that clients accept for this node's name, and for the shared ones. */
    CertifiedKey issue(String host, SharedNames shared);

    static OptionGroup options() {
        return OptionTexts.atMostOneOf(
                OptionTexts.value(
                        "certificates",
                        "folder with your own ca.pem, and NAME.pem and NAME.key for each node, or node.pem and node.key for all"),
                OptionTexts.value(
                        "days",
                        "how long new certificates are valid (default: " + Own.DEFAULT_DAYS + ")"));
    }

    static Authority ofNewCluster(Arguments arguments) {
        return arguments.has("certificates")
                ? Brought.read(arguments)
                : Own.create(Own.days(arguments));
    }

    /** Of the cluster with this administrator's folder. */
    static Authority of(Path adminFolder, Arguments arguments) {
        return arguments.has("certificates")
                ? Brought.read(arguments)
                : Own.read(adminFolder, Own.days(arguments));
    }

    /** @param days how long the certificates of nodes are valid */
    record Own(CertifiedKey signer, List<X509Certificate> trusted, int days) implements Authority {
        private static final int DEFAULT_DAYS = 730;
        private static final int MAX_DAYS = 3650;
        private static final int AUTHORITY_DAYS = 2 * MAX_DAYS;

        /** So long have applications at least to take an extended CA. */
        private static final Duration NOTICE = Duration.ofDays(365);

        private static int days(Arguments arguments) {
            return arguments.intOr("days", DEFAULT_DAYS, 1, MAX_DAYS);
        }

        private static Own create(int days) {
            // The name is unique, so that one file can trust several clusters.
            String name = "apogeemq-ca-" + Secrets.password().substring(0, 8);
            CertifiedKey signer = Certificates.newAuthority(name, AUTHORITY_DAYS);
            return new Own(signer, signer.chain(), days);
        }

        /** A CA near its end is extended. It keeps its name and key, so its old certificate works until that ends. */
        private static Own read(Path folder, int days) {
            var files = new KeyFiles(folder.resolve(CERTIFICATE_FILE), folder.resolve(KEY_FILE));
            if (Files.notExists(files.key())) {
                throw new CommandFailed(
                        "'%s' has no %s to sign with; bring certificates with --certificates"
                                .formatted(folder, KEY_FILE));
            }
            CertifiedKey signer = CertifiedKey.read(files);
            List<X509Certificate> trusted = new ArrayList<>(Pem.certificates(files.certificate()));
            if (signer.expiry().isBefore(Instant.now().plus(NOTICE.plusDays(days)))) {
                trusted.remove(signer.certificate());
                signer = Certificates.extend(signer, AUTHORITY_DAYS);
                trusted.add(signer.certificate());
            }
            return new Own(signer, List.copyOf(trusted), days);
        }

        @Override
        public CertifiedKey issue(String host, SharedNames shared) {
            CertifiedKey issued = Certificates.newServer(signer, shared.ofNode(host), days);
            issued.requireAccepted(host, trusted);
            return issued;
        }
    }

    /** The folder of {@code --certificates}. */
    record Brought(Path folder, List<X509Certificate> trusted) implements Authority {
        private static Brought read(Arguments arguments) {
            Path folder = Path.of(arguments.require("certificates"));
            Path file = folder.resolve(CERTIFICATE_FILE);
            // Java overlooks the end of an authority, but clients in other languages don't.
            List<X509Certificate> trusted =
                    Pem.certificates(file).stream()
                            .filter(it -> it.getNotAfter().toInstant().isAfter(Instant.now()))
                            .distinct()
                            .toList();
            if (trusted.isEmpty()) {
                throw new CommandFailed(
                        "'" + file + "' has expired; bring the authority's new certificate");
            }
            return new Brought(folder, trusted);
        }

        @Override
        public CertifiedKey issue(String host, SharedNames shared) {
            KeyFiles files =
                    Stream.of(NodeFolder.of(host).toString(), "node")
                            .map(
                                    name ->
                                            new KeyFiles(
                                                    folder.resolve(name + ".pem"),
                                                    folder.resolve(name + ".key")))
                            .filter(it -> Files.exists(it.certificate()))
                            .findFirst()
                            .orElseThrow(
                                    () ->
                                            new CommandFailed(
                                                    "'%s' needs %s.pem and %2$s.key, or node.pem and node.key for all nodes"
                                                            .formatted(
                                                                    folder, NodeFolder.of(host))));
            CertifiedKey brought = read(files);
            try {
                shared.ofNode(host).forEach(it -> brought.requireAccepted(it, trusted));
            } catch (TlsException e) {
                throw new CommandFailed(
                        "clients that trust ca.pem would refuse '%s': %s"
                                .formatted(files.certificate(), e.getMessage()));
            }
            requirePortable(files, brought, shared.ofNode(host));
            return brought;
        }

        private void requirePortable(KeyFiles files, CertifiedKey key, List<String> hosts) {
            for (String host : hosts) {
                if (!StrictClients.findName(key.certificate(), host)) {
                    throw new CommandFailed(
                            "'%s' has no alternative name for '%s', so Prometheus and other programs in Go would refuse it; have it issued with subjectAltName=DNS:%2$s"
                                    .formatted(files.certificate(), host));
                }
            }
            if (!StrictClients.findRoot(key.chain(), trusted)) {
                throw new CommandFailed(
                        "'%s' lacks a valid root for '%s', so Node.js and curl would refuse it; append the certificates of all authorities up to the root"
                                .formatted(folder.resolve(CERTIFICATE_FILE), files.certificate()));
            }
        }

        private static CertifiedKey read(KeyFiles files) {
            try {
                return CertifiedKey.read(files);
            } catch (TlsException e) {
                if (e.getMessage().contains("keyPassword")) {
                    throw new CommandFailed(
                            "'" + files.key() + "' is encrypted; decrypt it with 'openssl pkey'");
                }
                throw e;
            }
        }
    }
}
