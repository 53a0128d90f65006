/**
 * Commands for copy jobs: {@code topicDivert}, which hands the backlog of a group to one, and {@code copyJobs}.
 *
 * <p>Door: {@link io.apogeemq.admin.cli.divert.TopicDivert}. Everything runs on the main thread.
 */
package io.apogeemq.admin.cli.divert;
