package io.apogeemq.remoting.tls;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Something built from certificate files, and built again when they change. Each use compares their
 * content, which costs less than a handshake, and needs neither a watcher nor reliable file times.
 * While the files are unusable, such as half-way through a renewal, the last good value stays.
 *
 * <p>Threads: guarded by this; blocks on the disk.
 */
final class Renewing<T> {
    private static final Logger log = LoggerFactory.getLogger(Renewing.class);

    /** Builds the value from one reading of the files. */
    interface Builder<T> {
        T build(Map<Path, PemFile> files) throws GeneralSecurityException, SSLException;
    }

    private final List<Path> paths;
    private final Builder<T> builder;
    private Map<Path, PemFile> tried; // null: nothing yet
    private T value; // null: none was ever built
    private TlsException problem; // null: none

    Renewing(List<Path> paths, Builder<T> builder) {
        this.paths = List.copyOf(paths);
        this.builder = builder;
    }

    /**
     * The value of the newest usable files.
     *
     * @throws TlsException if there never were any
     */
    synchronized T get() {
        try {
            renew();
        } catch (TlsException e) {
            boolean isNews = problem == null || !problem.getMessage().equals(e.getMessage());
            if (value != null && isNews) {
                log.warn("keeping the previous certificates: {}", e.getMessage());
            }
            problem = e;
        }
        if (value == null) {
            throw problem;
        }
        return value;
    }

    private void renew() {
        Map<Path, PemFile> files = new HashMap<>();
        for (Path path : paths) {
            files.put(path, PemFile.read(path));
        }
        if (files.equals(tried)) {
            return;
        }
        tried = files;
        try {
            value = builder.build(files);
            problem = null;
        } catch (TlsException e) {
            throw e;
        } catch (GeneralSecurityException | SSLException | RuntimeException e) {
            throw new TlsException(
                    "TLS can't be set up; check tls.protocols, tls.ciphers and the files "
                            + paths
                            + ": "
                            + e.getMessage(),
                    e);
        }
    }
}
