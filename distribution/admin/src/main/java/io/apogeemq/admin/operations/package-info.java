/**
 * What changes a cluster, with one folder for each subject. It knows neither command lines nor pages.
 *
 * <p>A {@link io.apogeemq.admin.operations.Change} is made on several brokers. A long job gets a {@link io.apogeemq.admin.operations.JobContext}.
 */
package io.apogeemq.admin.operations;
