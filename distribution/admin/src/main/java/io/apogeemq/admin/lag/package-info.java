/**
 * Completes the lag of groups over the whole routes of their topics. A broker tells only of the groups and offsets that
 * it has. {@link GroupRoutes} serves one group, and {@link RouteGaps} the lists of all. Both wait for servers.
 */
package io.apogeemq.admin.lag;
