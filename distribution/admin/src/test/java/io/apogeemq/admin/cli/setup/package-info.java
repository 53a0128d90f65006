/** Tests of setting up a cluster. */
package io.apogeemq.admin.cli.setup;
