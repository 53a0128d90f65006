/** Very many simulated brokers at one real NameServer. */
package io.apogeemq.e2e.registrations;
