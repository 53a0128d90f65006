/** Tests of the idempotent listener and its stores, with real databases. */
package io.apogeemq.client.idempotent;
