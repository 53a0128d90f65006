package io.apogeemq.broker.copyjob.redrive;

import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.remoting.code.RequestCode.REDRIVE_DEAD_LETTERS;

import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.broker.copyjob.run.CopyEngine;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.feature.FeatureHost;
import java.time.Duration;
import java.util.Optional;

/** Sends dead letters again. */
public final class RedriveFeature {
    /** @param engine of a master */
    public RedriveFeature(Core core, Optional<CopyEngine> engine, RedriveTargets targets) {
        FeatureHost host = core.host();
        var processor = engine.map(it -> build(host, it, targets, core.acks()));
        host.serve(
                REDRIVE_DEAD_LETTERS,
                processor.map(it -> it::redrive),
                RedriveProcessor.PERMISSION,
                ADMIN,
                MASTER);
    }

    private static RedriveProcessor build(
            FeatureHost host, CopyEngine engine, RedriveTargets targets, AckPolicy acks) {
        var redrives = new Redrives(engine, host.store(), targets, host.identity().storeHost());
        if (redrives.hasInherited()) {
            host.every(Duration.ofSeconds(1), "redrive", redrives::adoptInherited, host.admin());
        }
        return new RedriveProcessor(redrives, host.store(), acks.withinClientPatience());
    }
}
