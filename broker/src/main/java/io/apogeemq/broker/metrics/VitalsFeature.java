package io.apogeemq.broker.metrics;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.remoting.code.RequestCode.GET_VITALS;
import static io.apogeemq.remoting.code.RequestCode.REPORT_GATEWAY;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.server.VitalsRequests;

/** Tells the doctor how this broker and the gateways fare. */
public final class VitalsFeature {
    /** @param vitals outlasts the role, with the gateways that it remembers */
    public VitalsFeature(FeatureHost host, VitalsRequests vitals) {
        host.serve(GET_VITALS, vitals::show, VitalsRequests.PERMISSION, ADMIN, ANY_ROLE);
        host.serve(REPORT_GATEWAY, vitals::takeReport, Permission.SERVER, ADMIN, ANY_ROLE);
    }
}
