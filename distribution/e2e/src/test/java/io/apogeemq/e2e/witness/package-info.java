/**
 * Apache's clients play the scenarios of the witness program on our servers. This is the longest test,
 * and the name of its package lets it begin first.
 */
package io.apogeemq.e2e.witness;
