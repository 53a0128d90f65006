/** The client libraries behind one interface, with the settings that each one gets. */
package io.apogeemq.compare.client;
