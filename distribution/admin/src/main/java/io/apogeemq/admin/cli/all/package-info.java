/** The list of commands. It is the only class that names them all, and no class names it. */
package io.apogeemq.admin.cli.all;
