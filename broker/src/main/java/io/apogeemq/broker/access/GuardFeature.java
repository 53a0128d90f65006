package io.apogeemq.broker.access;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.broker.feature.RunsOn.IO;
import static io.apogeemq.remoting.code.RequestCode.GET_ACCESS_STATE;
import static io.apogeemq.remoting.code.RequestCode.WHO_AM_I;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.remoting.server.AccessRequests;

/** Tells tools what the broker is open to, and who it takes them for. */
public final class GuardFeature {
    public GuardFeature(FeatureHost host, String bindAddress) {
        var access = new AccessRequests(host.guard(), bindAddress);
        host.serve(GET_ACCESS_STATE, access::state, AccessRequests.STATE, ADMIN, ANY_ROLE);
        host.serve(WHO_AM_I, access::whoAmI, AccessRequests.WHO_AM_I, IO, ANY_ROLE);
    }
}
