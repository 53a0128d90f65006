package io.apogeemq.client.admin;

/** The recorded steps by which topics and brokers grow and shrink. Threads and errors: see {@link AdminClient}. */
public final class Growth {
    Growth(AdminCalls calls, Cluster cluster, Topics topics, Groups groups) {}
}
