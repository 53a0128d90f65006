/**
 * How a broker finds and calls the other brokers of its name, for replication, repairs and standbys.
 * Any thread that may wait for the network enters it.
 */
package io.apogeemq.broker.member;
