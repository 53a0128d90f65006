/** Very many simulated brokers and clients at one real NameServer: the load of measure-registrations. */
package io.apogeemq.e2e.registrations;
