package io.apogeemq.server;

import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.tls.Pem;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * The chart's init container, which writes a label of the pod's machine into a file. The image of a JRE has no other client
 * for Kubernetes' API.
 *
 * <p>Threads: only the main one. Errors: it exits with 1, and Kubernetes runs it again.
 */
public final class MachineLabelMain {
    private static final int TIMEOUT_MILLIS = 30_000;

    private MachineLabelMain() {}

    /** @param args the machine, the label's key, a folder with {@code token} and {@code ca.crt}, and the file to write */
    public static void main(String[] args) {
        String machine = args[0];
        String key = args[1];
        try {
            String value =
                    WireJson.object(fetch(machine, Path.of(args[2])))
                            .requireObject("metadata")
                            .objectOrEmpty("labels")
                            .stringOr(key, "");
            if (value.isEmpty()) {
                throw new IOException(
                        "correct zoneFromNodeLabel, or run 'kubectl label node %s %s=ZONE'"
                                .formatted(machine, key));
            }
            Files.writeString(Path.of(args[3]), value);
        } catch (IOException | GeneralSecurityException e) {
            System.err.printf(
                    "This pod finds no label '%s' on its machine '%s': %s%n",
                    key, machine, e.getMessage());
            System.exit(1);
        }
    }

    private static byte[] fetch(String machine, Path account)
            throws IOException, GeneralSecurityException {
        URI url =
                URI.create(
                        "https://%s:%s/api/v1/nodes/%s"
                                .formatted(
                                        ClusterPlan.inUrl(System.getenv("KUBERNETES_SERVICE_HOST")),
                                        System.getenv("KUBERNETES_SERVICE_PORT"),
                                        machine));
        var request = (HttpsURLConnection) url.toURL().openConnection(Proxy.NO_PROXY);
        request.setSSLSocketFactory(trusting(account.resolve("ca.crt")).getSocketFactory());
        request.setConnectTimeout(TIMEOUT_MILLIS);
        request.setReadTimeout(TIMEOUT_MILLIS);
        request.setRequestProperty("Accept", "application/json");
        request.setRequestProperty(
                "Authorization", "Bearer " + Files.readString(account.resolve("token")).strip());
        try (InputStream body = request.getInputStream()) {
            return body.readAllBytes();
        } catch (IOException e) {
            throw new IOException(
                    "it must reach Kubernetes' API, and have the right to get nodes: " + e, e);
        }
    }

    private static SSLContext trusting(Path authorities)
            throws IOException, GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        for (X509Certificate certificate : Pem.certificates(authorities)) {
            trusted.setCertificateEntry("authority-" + trusted.size(), certificate);
        }
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        return tls;
    }
}
