/** Idempotent consumers with real brokers, databases and crashes. */
package io.apogeemq.e2e.idempotent;
