/**
 * The server programs: the NameServer, the Broker, both in one JVM, and the quickstart.
 *
 * <p>Entry points: a {@code ...Main} class per program, run by {@code ServerMain}; {@link
 * io.apogeemq.server.StandaloneServer} embeds both servers. The programs that also start the
 * console are in the module {@code distribution}, because the console is built on this module.
 *
 * <p>Threads: the main thread starts the servers, a shutdown hook stops them.
 */
package io.apogeemq.server;
