/** Producers that retry while the master of their topics is killed again and again. */
package io.apogeemq.e2e.dedup;
