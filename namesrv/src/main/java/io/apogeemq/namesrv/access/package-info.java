/**
 * Who may administer a name server or a controller.
 *
 * <p>Door: {@link io.apogeemq.namesrv.access.AdministratorCache}. Threads: admin or commands; io threads only read.
 */
package io.apogeemq.namesrv.access;
