/**
 * What {@code distribution/bin/run-tests} does around Maven: the second try, the report and the release
 * gate. {@link io.apogeemq.tiers.RunTests} is the door. The script compiles it before anything else is
 * built, so it may use only the JDK. Everything runs on one thread, except the
 * idle parts of {@link io.apogeemq.tiers.GateRun}.
 *
 * <p>See docs/internals/testing.md.
 */
package io.apogeemq.tiers;
