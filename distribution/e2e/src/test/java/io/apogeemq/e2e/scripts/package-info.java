/** The scripts in {@code bin}, run from the unpacked archive. */
package io.apogeemq.e2e.scripts;
