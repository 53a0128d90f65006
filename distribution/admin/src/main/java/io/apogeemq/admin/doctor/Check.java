package io.apogeemq.admin.doctor;

import io.apogeemq.admin.finding.Findings;

/** Judges the facts about a cluster. It asks no server, and has no state. */
interface Check {
    void run(ClusterFacts cluster, Findings findings);
}
