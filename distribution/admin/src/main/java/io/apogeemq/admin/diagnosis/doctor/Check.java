package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.diagnosis.finding.Findings;

/** Judges the facts about a cluster. It asks no server, and has no state. */
interface Check {
    void run(ClusterSnapshot cluster, Findings findings);
}
