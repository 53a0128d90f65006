/** Starts the servers of each product on this machine, with the settings that its manual advises. */
package io.apogeemq.compare.servers;
