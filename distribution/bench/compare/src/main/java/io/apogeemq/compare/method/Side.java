package io.apogeemq.compare.method;

/** One of the two systems with its load. It stays up between its rounds. */
@FunctionalInterface
public interface Side {
    Sample round(Pace pace) throws Exception;
}
