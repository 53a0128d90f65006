/** Apache's real clients for Go, Python, Rust and Spring as witnesses. {@link RealClient} and {@link Program} start them. */
package io.apogeemq.e2e.languages;
