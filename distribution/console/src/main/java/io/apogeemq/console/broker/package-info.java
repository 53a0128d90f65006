/**
 * The console's pages about brokers and their replication, and the list of brokers that other pages
 * share.
 */
package io.apogeemq.console.broker;
