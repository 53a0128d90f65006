/**
 * The broker's tables travel in its log. A feature extends {@link io.apogeemq.broker.state.StateTable} and changes it
 * through {@link io.apogeemq.broker.state.StateJournal}, which takes care of files, crashes and replicas.
 * {@link io.apogeemq.broker.state.JsonTable} is one file of {@code config/}, with or without the journal.
 *
 * <p>Threads: the admin executor changes tables, {@code state} writes batches and files, {@code ha-tables} replays on a slave.
 */
package io.apogeemq.broker.state;
