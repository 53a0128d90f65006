/** Bodies of the requests by which tools learn why a group or a broker is in trouble. */
package io.apogeemq.remoting.protocol.inspect;
