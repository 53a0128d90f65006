/**
 * The files in {@code deploy/} of the archive. Their own tools lint and render them; the rendered
 * commands, variables and settings then run as plain processes, without a container engine.
 */
package io.apogeemq.e2e.deploy;
