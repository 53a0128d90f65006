/** Masters and slaves with a NameServer and real clients. */
package io.apogeemq.e2e.replication;
