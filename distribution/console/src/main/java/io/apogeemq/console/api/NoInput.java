package io.apogeemq.console.api;

/** The input of what takes none. */
public record NoInput() {}
