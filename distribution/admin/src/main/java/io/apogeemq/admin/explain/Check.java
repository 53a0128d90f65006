package io.apogeemq.admin.explain;

import io.apogeemq.admin.finding.Findings;

/** Judges the facts about a group. It asks no server, and has no state. */
interface Check {
    void run(GroupFacts group, Findings findings);
}
