package io.apogeemq.client.admin;

/** Quotas and pauses. Threads and errors: see {@link AdminClient}. */
public final class FlowControl {
    FlowControl(AdminCalls calls, Cluster cluster, Topics topics, Groups groups) {}
}
