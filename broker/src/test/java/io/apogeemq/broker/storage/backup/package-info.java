/** Tests of the requests that serve backups. */
package io.apogeemq.broker.storage.backup;
