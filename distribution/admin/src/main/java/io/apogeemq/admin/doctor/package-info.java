/**
 * Examines a cluster. {@link io.apogeemq.admin.doctor.Doctor} is the door, for mqadmin and the
 * console. It gathers the facts once, with a few requests to each server, and runs one small class
 * per check over them.
 */
package io.apogeemq.admin.doctor;
