/** The commands that expand, move and switch topics, and drain brokers. */
package io.apogeemq.admin.cli.growth;
