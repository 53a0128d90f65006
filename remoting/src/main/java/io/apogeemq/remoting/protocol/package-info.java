/**
 * Header and body records of the protocol, in a package per feature, and what they share.
 *
 * <p>Most records are bound: their components declare the fields ({@link
 * io.apogeemq.remoting.bind}). Headers on the path of a message, and records whose form differs
 * from their components, have their own {@code read} and {@code write}. Bound records that the
 * client's API exposes keep their released {@code read} and {@code fromJson}.
 *
 * <p>An empty text stands for an absent header field. A missing required field is an error that
 * names it; optional ones have the defaults of the wire spec.
 *
 * <p>Threads: immutable values, safe for any thread.
 */
package io.apogeemq.remoting.protocol;
