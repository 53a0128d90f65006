/** Headers and bodies of requests about how far groups are behind, and about moving them. */
package io.apogeemq.remoting.protocol.lag;
