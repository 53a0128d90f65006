/** Headers of the requests that copy a running broker, which only ApogeeMQ has. All are immutable. */
package io.apogeemq.remoting.protocol.backup;
