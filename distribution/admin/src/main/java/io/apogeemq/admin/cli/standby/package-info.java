/** The commands that show a standby site, and switch between two sites. */
package io.apogeemq.admin.cli.standby;
