package io.apogeemq.remoting.protocol.route;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of GET_ROUTEINFO_BY_TOPIC (105).
 *
 * <p>Source: wire spec, requests-core, "Route".
 *
 * @param realMasters no slave may stand in for a missing master. Only ApogeeMQ has this field.
 */
public record GetRouteInfoRequestHeader(
        String topic,
        boolean acceptStandardJsonOnly,
        String zoneName,
        boolean zoneMode,
        boolean realMasters)
        implements CommandHeader {

    public GetRouteInfoRequestHeader {
        Objects.requireNonNull(topic, "topic");
        Objects.requireNonNull(zoneName, "zoneName");
    }

    /** Asks for the real masters, as all our programs do. */
    public GetRouteInfoRequestHeader(
            String topic, boolean acceptStandardJsonOnly, String zoneName, boolean zoneMode) {
        this(topic, acceptStandardJsonOnly, zoneName, zoneMode, true);
    }

    public static GetRouteInfoRequestHeader read(HeaderFields in) {
        return new GetRouteInfoRequestHeader(
                in.requireString("topic"),
                in.booleanOr("acceptStandardJsonOnly", false),
                in.stringOr("__ZONE_NAME", ""),
                in.booleanOr("__ZONE_MODE", false),
                in.booleanOr("realMasters", false));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("topic", topic);
        out.put("acceptStandardJsonOnly", acceptStandardJsonOnly);
        out.putUnlessEmpty("__ZONE_NAME", zoneName);
        out.put("__ZONE_MODE", zoneMode);
        out.put("realMasters", realMasters);
    }
}
