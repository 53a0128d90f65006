/** Tests of links over real sockets. */
package io.apogeemq.remoting.machine;
