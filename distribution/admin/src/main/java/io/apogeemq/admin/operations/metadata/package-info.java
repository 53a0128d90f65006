/**
 * Topics, groups and users in files. The files are those of RocketMQ's tool, except the YAML of {@code ApplyFile}.
 *
 * <p>{@code MetadataFile} reads what users write. {@code ImportPlan} and {@code ApplyPlan} decide what changes. Threads: the main thread.
 */
package io.apogeemq.admin.operations.metadata;
