package io.apogeemq.remoting.tls;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.FrameEncoder;
import io.apogeemq.remoting.command.RemotingCommand;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * What a remoting port offers, found by trying TLS and plaintext. It needs no rights and no client
 * certificate, and works with RocketMQ's servers too.
 *
 * @param expires when the certificate does; empty if TLS is disabled
 * @param isGenerated whether it is one that our servers generate
 */
public record TlsProbe(TlsMode mode, Optional<Instant> expires, boolean isGenerated) {

    /** Servers answer "not supported" and do nothing else. */
    private static final int UNKNOWN_REQUEST = 0;

    /**
     * Opens up to two connections to {@code host:port}. Blocks.
     *
     * @param timeout of each step
     * @throws IOException if the port can't be reached or does not answer
     */
    public static TlsProbe of(String address, Duration timeout) throws IOException {
        InetSocketAddress port = resolve(address);
        int timeoutMillis = Math.toIntExact(timeout.toMillis());
        Optional<X509Certificate> certificate = certificate(port, timeoutMillis);
        if (certificate.isEmpty()) {
            return new TlsProbe(TlsMode.DISABLED, Optional.empty(), false);
        }
        return new TlsProbe(
                answersPlaintext(port, timeoutMillis) ? TlsMode.PERMISSIVE : TlsMode.ENFORCING,
                Optional.of(certificate.get().getNotAfter().toInstant()),
                Certificates.isGenerated(certificate.get()));
    }

    private static InetSocketAddress resolve(String address) throws IOException {
        int colon = address.lastIndexOf(':');
        try {
            return new InetSocketAddress(
                    address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new IOException("'" + address + "' is not an address of the form host:port", e);
        }
    }

    private static Optional<X509Certificate> certificate(InetSocketAddress port, int timeoutMillis)
            throws IOException {
        var witness = new Witness();
        SSLContext context;
        try {
            context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {witness}, null);
        } catch (GeneralSecurityException e) {
            throw new IOException("this JVM has no TLS", e);
        }
        try (Socket plain = new Socket(Proxy.NO_PROXY)) {
            connect(plain, port, timeoutMillis);
            try (Socket secure =
                    context.getSocketFactory()
                            .createSocket(plain, port.getHostString(), port.getPort(), true)) {
                ((SSLSocket) secure).startHandshake();
            } catch (SocketTimeoutException e) {
                throw e;
            } catch (IOException e) {
                // Without TLS, or for want of a client certificate: the witness tells which.
            }
        }
        return Optional.ofNullable(witness.seen);
    }

    private static boolean answersPlaintext(InetSocketAddress port, int timeoutMillis)
            throws IOException {
        ByteBuf frame = Unpooled.buffer();
        new FrameEncoder()
                .encode(RemotingCommand.request(UNKNOWN_REQUEST, CommandHeader.EMPTY), frame);
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            connect(socket, port, timeoutMillis);
            try {
                socket.getOutputStream().write(ByteBufUtil.getBytes(frame));
                int first = socket.getInputStream().read();
                return first >= 0 && !Records.isAlert((byte) first);
            } catch (SocketException e) {
                return false; // reset
            }
        } finally {
            frame.release();
        }
    }

    private static void connect(Socket socket, InetSocketAddress port, int timeoutMillis)
            throws IOException {
        socket.connect(port, timeoutMillis);
        socket.setSoTimeout(timeoutMillis);
    }

    /** Notes the server's certificate. Nothing is sent over the connection, so any will do. */
    private static final class Witness implements X509TrustManager {
        private X509Certificate seen; // null: none

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) {
            seen = chain[0];
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType)
                throws CertificateException {
            throw new CertificateException("a probe has no clients");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
