package io.apogeemq.remoting.protocol.namesrv;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.WireJson;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Body of the reply to GET_BROKER_MEMBER_GROUP (901): the live members of a broker group.
 *
 * <p>Source: wire spec, requests-namesrv, section 8. An unknown group has no addresses.
 */
@Wire.Default
public record BrokerMemberGroup(
        String cluster, String brokerName, SortedMap<Long, String> brokerAddrs)
        implements BoundBody {

    public BrokerMemberGroup {
        brokerAddrs = Collections.unmodifiableSortedMap(new TreeMap<>(brokerAddrs));
    }

    /** Reads the reply's body, which wraps the group. */
    public static BrokerMemberGroup fromJson(byte[] body) {
        return WireJson.object(body).requireObject("brokerMemberGroup").as(BrokerMemberGroup.class);
    }

    /** The reply's body, which wraps the group. */
    @Override
    public byte[] toJson() {
        return WireJson.bytes(
                out -> out.beginObject().member("brokerMemberGroup", this).endObject());
    }
}
