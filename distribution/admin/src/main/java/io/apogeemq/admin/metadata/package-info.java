/**
 * Topics and groups in files: their export, their import into another cluster, and lists of changes.
 * The files are those of RocketMQ's tool, except the YAML of {@code ApplyFile}.
 *
 * <p>Entry points: the commands. {@code MetadataFile} reads what users write, {@code ImportPlan}
 * decides what an import changes.
 *
 * <p>Threads: the main thread.
 */
package io.apogeemq.admin.metadata;
