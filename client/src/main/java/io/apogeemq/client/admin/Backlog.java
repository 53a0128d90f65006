package io.apogeemq.client.admin;

/** How far groups are behind, and how to move them. Threads and errors: see {@link AdminClient}. */
public final class Backlog {
    Backlog(AdminCalls calls, Cluster cluster, Topics topics, Groups groups) {}
}
