/**
 * TLS for every port: settings, certificates and handshakes. Netty does the records, with BoringSSL
 * if it is on the class path and else with the JDK.
 *
 * <p>Doors: {@link io.apogeemq.remoting.tls.TlsSettings} reads the settings; {@link
 * io.apogeemq.remoting.tls.TlsServer} and {@link io.apogeemq.remoting.tls.TlsClient} are the two
 * ends of a connection.
 *
 * <p>Threads: files, keys and signatures are handled on a thread {@code tls}, never on an io thread.
 * Neither that thread nor a class of a TLS implementation exists before TLS is used.
 */
package io.apogeemq.remoting.tls;
