/**
 * The console's pages about work that brokers have under way: timers, open transactions and copy
 * jobs. Actions name a broker, never an address, so they reach only registered ones.
 *
 * <p>Threads: those of the HTTP server; nothing is kept between requests.
 */
package io.apogeemq.console.pending;
