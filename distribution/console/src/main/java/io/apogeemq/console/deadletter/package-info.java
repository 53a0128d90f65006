/**
 * The console's pages about dead letters: the groups that have some, search, redrive and export.
 *
 * <p>Brokers run the redrives and remember them, so a redrive outlasts the page and the console.
 *
 * <p>Threads: those of the HTTP server; nothing is kept between requests.
 */
package io.apogeemq.console.deadletter;
