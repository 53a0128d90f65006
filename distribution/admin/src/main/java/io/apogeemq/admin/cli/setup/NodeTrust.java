package io.apogeemq.admin.cli.setup;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.remoting.tls.CertifiedKey;
import io.apogeemq.remoting.tls.OwnCertificate;
import io.apogeemq.remoting.tls.Pem;
import io.apogeemq.remoting.tls.TlsException;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * The authorities of the running nodes. They may have gained one, such as that of a standby site, or
 * have dropped one that the administrator's folder still has. Threads: immutable.
 */
record NodeTrust(List<X509Certificate> authorities) {
    /** @param known the administrator's; they count if no node tells */
    static NodeTrust of(Invocation call, List<String> nameServers, List<X509Certificate> known) {
        var asked = Asked.each(new Fanout(), nameServers, call.admin().nameServers()::authorities);
        List<X509Certificate> told =
                Asked.answers(asked).flatMap(it -> Pem.certificatesIn(it).stream()).toList();
        List<X509Certificate> latest =
                OwnCertificate.extended(OwnCertificate.extended(told, told), known);
        return new NodeTrust(told.isEmpty() ? known : latest.stream().distinct().toList());
    }

    boolean accepts(String node, CertifiedKey key) {
        try {
            key.requireAccepted(node, authorities);
            return true;
        } catch (TlsException e) {
            return false;
        }
    }
}
