/** Bodies by which tools learn what a server is open to, and who it takes them for. */
package io.apogeemq.remoting.protocol.guard;
