package io.apogeemq.admin.cluster;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;

/**
 * What a finding concerns, for links. A part that does not apply is empty.
 *
 * @param address of a broker if there is a broker name, else of a NameServer or a controller
 */
@Wire.InOrder
public record About(
        @Wire.Sparse String group,
        @Wire.Sparse String topic,
        @Wire.Sparse String brokerName,
        @Wire.Sparse String address)
        implements BoundBody {
    public static final About CLUSTER = new About("", "", "", "");

    public static About group(String group) {
        return new About(group, "", "", "");
    }

    public static About broker(String brokerName, String address) {
        return new About("", "", brokerName, address);
    }

    public static About server(String address) {
        return new About("", "", "", address);
    }

    public About inTopic(String topic) {
        return new About(group, topic, brokerName, address);
    }

    public About onBroker(String brokerName, String address) {
        return new About(group, topic, brokerName, address);
    }
}
