/**
 * Examines a cluster. {@link io.apogeemq.admin.diagnosis.doctor.Doctor} is the door, for mqadmin and the
 * console. It runs one small class per check over a snapshot of the cluster.
 */
package io.apogeemq.admin.diagnosis.doctor;
