package io.apogeemq.remoting.access;

import io.apogeemq.common.access.AddressSet;
import io.apogeemq.common.access.IpAddress;
import io.apogeemq.common.config.ConfigValues;
import java.util.ArrayList;
import java.util.List;

/**
 * Whom a server serves without access control: its own machine, private networks unless {@code
 * servePrivateNetworks} is off, and what {@code clientAddresses} and {@code adminAddresses} name.
 *
 * <p>Threads: immutable.
 */
public final class ClientAddresses {
    private static final String LOOPBACK = "127.0.0.0/8,::1";
    private static final String PRIVATE =
            "10.0.0.0/8,172.16.0.0/12,192.168.0.0/16,100.64.0.0/10,fc00::/7";

    /** The default of {@code adminAddresses}. */
    static final String NEARBY_LIST = LOOPBACK + "," + PRIVATE;

    static final AddressSet NEARBY = AddressSet.parse(NEARBY_LIST);

    /** Of a separate server with default settings. */
    public static final ClientAddresses USUAL =
            new ClientAddresses(NEARBY, "this machine and private networks");

    /** Of a server whose access control decides. */
    public static final ClientAddresses ALL = new ClientAddresses(AddressSet.ALL, "all addresses");

    private final ListedAddresses served;
    private final String text;

    /** @param text names the addresses in the line of a start */
    public ClientAddresses(AddressSet served, String text) {
        this.served = new ListedAddresses(served);
        this.text = text;
    }

    /** As the settings have them, whether or not access control is on. */
    public static ClientAddresses of(ConfigValues values) {
        List<String> named =
                new ArrayList<>(
                        AddressSet.parse(values.text(AccessKeys.ADMIN_ADDRESSES)).patterns());
        // The files of earlier releases have the default written out, and mqstandalone reads them.
        if (named.containsAll(NEARBY.patterns())) {
            named.removeAll(NEARBY.patterns());
        }
        named.addAll(AddressSet.parse(values.text(AccessKeys.CLIENT_ADDRESSES)).patterns());
        boolean hasPrivate = values.bool(AccessKeys.SERVE_PRIVATE_NETWORKS);
        String text =
                (hasPrivate ? USUAL.text : "this machine")
                        + (named.isEmpty() ? "" : " and " + String.join(",", named));
        named.add(hasPrivate ? NEARBY_LIST : LOOPBACK);
        return new ClientAddresses(AddressSet.of(named), text);
    }

    /** Allocates nothing. */
    public boolean contains(IpAddress address) {
        return served.contains(address);
    }

    /** Tells a client that is not among them what to do. It does not learn who is. */
    public static String refusal(IpAddress client, String server) {
        return ("%s does not serve %s without access control; add that address to its setting %s"
                        + " (to %s for a server or an operator), or switch on access control")
                .formatted(server, client, AccessKeys.CLIENT_ADDRESSES, AccessKeys.ADMIN_ADDRESSES);
    }

    /** Whether a text has such a refusal, which no password would lift. */
    public static boolean isRefusal(String text) {
        return text.contains("setting " + AccessKeys.CLIENT_ADDRESSES);
    }

    /** For the line of a start. */
    public String summary() {
        return "clients are served from %s (%s names others), which protects nothing behind NAT or a proxy"
                .formatted(text, AccessKeys.CLIENT_ADDRESSES);
    }
}
