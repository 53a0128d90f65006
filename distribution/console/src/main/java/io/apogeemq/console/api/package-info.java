/**
 * Makes records the console's API: {@link io.apogeemq.console.api.Inputs} fills one from a request,
 * {@link io.apogeemq.console.api.RecordJson} writes one as JSON, and {@link
 * io.apogeemq.console.api.OpenApi} describes both. As all three read the same records, the
 * description can't differ from the answers.
 *
 * <p>Threads: any.
 */
package io.apogeemq.console.api;
