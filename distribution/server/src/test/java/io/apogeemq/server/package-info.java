/** Tests of the server programs, mostly in this process. */
package io.apogeemq.server;
