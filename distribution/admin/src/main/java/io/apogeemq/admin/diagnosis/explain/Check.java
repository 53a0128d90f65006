package io.apogeemq.admin.diagnosis.explain;

import io.apogeemq.admin.diagnosis.finding.Findings;

/** Judges the facts about a group. It asks no server, and has no state. */
interface Check {
    void run(GroupFacts group, Findings findings);
}
