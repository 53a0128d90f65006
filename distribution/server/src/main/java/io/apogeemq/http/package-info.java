/**
 * A small HTTP/1.1 server on Netty's codec, for metrics, health and the console.
 *
 * <p>The door is {@link io.apogeemq.http.HttpServer}. It gives each {@link
 * io.apogeemq.http.Request} to one {@link io.apogeemq.http.Handler}, usually a table of {@link
 * io.apogeemq.http.Routes}. No type of Netty appears in these.
 *
 * <p>Threads: io threads only collect requests and write bytes. Handlers run on a bounded pool and
 * may block. Each streamed body has a thread of a second pool, so slow readers delay no other
 * request.
 */
package io.apogeemq.http;
