package io.apogeemq.remoting.access;

import io.apogeemq.common.access.Secret;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Body of SHARE_ADMINISTRATORS (30128) and of its reply. All of it is sealed with the servers' secrets, so
 * nobody else can read or forge it, even without TLS.
 *
 * @param brokerName the replica set that asks
 * @param highestVersion in a reply, the highest that the server has seen in the cluster, even if no master has it any more
 */
public record AdministratorReport(
        String cluster,
        String brokerName,
        List<Administrator> administrators,
        long highestVersion) {
    private static final int MAX_BYTES = 1 << 20;

    /** No user can have this name, so a stored password can't pass for a report. */
    private static final String LABEL = " administrators";

    public static KeyRing keysOf(AccessConfig config) {
        return new KeyRing(
                Stream.concat(
                                config.innerCredentials().stream(),
                                config.secondInnerCredentials().stream())
                        .map(it -> Secret.of(it.secretKey()))
                        .toList(),
                List.of());
    }

    /** Empty if no key fits, or the body has more than 1 MiB. */
    public static Optional<AdministratorReport> open(byte[] body, KeyRing keys) {
        if (body.length == 0 || body.length > MAX_BYTES) {
            return Optional.empty();
        }
        return keys.openBytes(LABEL, WireJson.object(body).arrayOrEmpty("sealed").toStrings())
                .map(WireJson::object)
                .map(AdministratorReport::read);
    }

    private static AdministratorReport read(JsonObject in) {
        return new AdministratorReport(
                in.requireString("cluster"),
                in.requireString("brokerName"),
                in.arrayOrEmpty("administrators").toObjects(Administrator::read),
                in.longOr("highestVersion", 0));
    }

    public byte[] seal(KeyRing keys) {
        List<String> boxes = keys.sealBytes(LABEL, WireJson.bytes(this::write));
        return WireJson.bytes(out -> out.beginObject().strings("sealed", boxes).endObject());
    }

    private void write(JsonOut out) {
        out.beginObject()
                .objects("administrators", administrators)
                .member("brokerName", brokerName)
                .member("cluster", cluster)
                .member("highestVersion", highestVersion)
                .endObject();
    }
}
