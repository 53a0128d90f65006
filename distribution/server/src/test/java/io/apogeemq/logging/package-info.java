/** Tests of the log format. */
package io.apogeemq.logging;
