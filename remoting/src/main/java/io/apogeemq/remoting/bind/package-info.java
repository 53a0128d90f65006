/**
 * The declarations by which a record is read and written without code of its own.
 *
 * <p>A record implements {@code BoundHeader} or {@code BoundBody}, and each component becomes a
 * field of the same name. A missing boolean is false, and a missing collection or optional is
 * empty. Any other field is required, unless an annotation of {@link
 * io.apogeemq.remoting.bind.Wire} says otherwise. A record needs no checks for null: the codec
 * refuses it when a command or a body is made.
 *
 * <p>Binding boxes numbers and uses reflection, so it is not for the path of a message.
 *
 * <p>Threads: immutable values, safe for any thread.
 */
package io.apogeemq.remoting.bind;
