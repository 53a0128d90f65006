package io.apogeemq.client.admin;

/** Jobs that copy ranges of queues. Threads and errors: see {@link AdminClient}. */
public final class CopyJobs {
    CopyJobs(AdminCalls calls, Cluster cluster, Topics topics, Groups groups) {}
}
