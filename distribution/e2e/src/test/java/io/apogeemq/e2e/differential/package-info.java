/**
 * Plays the same seeded requests on Apache's broker and on ours, and compares what a client sees.
 * Each {@code Play} covers one area. {@code Known} lists the differences that are documented.
 */
package io.apogeemq.e2e.differential;
