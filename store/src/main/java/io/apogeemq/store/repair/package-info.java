/**
 * Repairs damaged parts of the log from another copy of it. {@code Repairer} is the door: it finds the extent of a
 * damage, and has {@code LogMender} write the records of a copy that {@code Witnesses} accepts. The start calls it
 * directly. In an open store the thread {@code repair} does, for what readers have reported ({@code RepairThread}).
 */
package io.apogeemq.store.repair;
