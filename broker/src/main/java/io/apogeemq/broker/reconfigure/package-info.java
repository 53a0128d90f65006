/**
 * Shows the settings of a running broker and changes them, also its role.
 *
 * <p>Door: {@link io.apogeemq.broker.reconfigure.ReconfigureFeature}. Requests run on admin threads.
 */
package io.apogeemq.broker.reconfigure;
