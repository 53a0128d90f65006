/** Whole clusters with access control and TLS, as our clients, Apache's clients and the servers see them. */
package io.apogeemq.e2e.access;
