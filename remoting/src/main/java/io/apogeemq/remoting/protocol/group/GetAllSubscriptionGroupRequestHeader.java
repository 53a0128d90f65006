package io.apogeemq.remoting.protocol.group;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of GET_ALL_SUBSCRIPTIONGROUP_CONFIG (201); older peers send none of the fields.
 *
 * <p>Source: wire spec, requests-ha-controller, section 1.
 */
public record GetAllSubscriptionGroupRequestHeader(
        int groupSeq, // first index
        int maxGroupNum, // 0: all
        String dataVersion) // JSON, version of the caller
        implements CommandHeader {

    public GetAllSubscriptionGroupRequestHeader {
        Objects.requireNonNull(dataVersion, "dataVersion");
    }

    public static GetAllSubscriptionGroupRequestHeader read(HeaderFields in) {
        return new GetAllSubscriptionGroupRequestHeader(
                in.intOr("groupSeq", 0),
                in.intOr("maxGroupNum", 0),
                in.stringOr("dataVersion", ""));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("groupSeq", groupSeq);
        out.putUnless("maxGroupNum", maxGroupNum, 0);
        out.putUnlessEmpty("dataVersion", dataVersion);
    }
}
