/** Asks several brokers for one page, which goes on without those that do not respond. */
package io.apogeemq.console.fanout;
