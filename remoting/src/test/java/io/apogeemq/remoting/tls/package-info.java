/** Tests of TLS, and the authority that issues their certificates. */
package io.apogeemq.remoting.tls;
