/** The commands that check and make a move from Apache's brokers. */
package io.apogeemq.admin.cli.migrate;
