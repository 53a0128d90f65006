/** The commands about users and their rules. No output has a password. Threads: confined to the main thread. */
package io.apogeemq.admin.cli.user;
