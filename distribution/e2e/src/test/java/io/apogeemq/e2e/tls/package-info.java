/** The programs of the archive with TLS, as an operator sets it up. */
package io.apogeemq.e2e.tls;
