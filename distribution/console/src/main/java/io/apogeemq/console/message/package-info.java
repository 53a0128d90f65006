/**
 * The console's pages about messages: search, live tail, sending, and one message with its trace and
 * its state in each group.
 *
 * <p>Reading joins no group and moves no offset. Filters are evaluated here, with the broker's own
 * code, so they also work on brokers that have SQL92 switched off.
 *
 * <p>Threads: those of the HTTP server; nothing is kept between requests.
 */
package io.apogeemq.console.message;
