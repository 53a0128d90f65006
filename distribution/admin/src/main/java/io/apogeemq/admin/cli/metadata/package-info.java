/** The commands that export, import and apply files of topics, groups and users. */
package io.apogeemq.admin.cli.metadata;
