package io.apogeemq.admin.cluster;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.error.ShellQuoting;
import java.util.Optional;

/** Takes a replica set out of the {@link ReplicaSetInventory}. */
public final class Retirement {
    private Retirement() {}

    /** Tells every NameServer, of which one is enough. Returns what the operator must do if none has followed. */
    public static Optional<String> announce(AdminClient admin, String set) {
        var nameServers = AdminClient.over(admin.connections(), Asked.TIMEOUT).nameServers();
        boolean isKnown = false;
        for (String address : nameServers.addresses()) {
            Asked<String> asked =
                    Asked.of(
                            address,
                            () -> {
                                nameServers.retire(address, set);
                                return set;
                            });
            isKnown |= asked.answer().isPresent() || asked.isUnsupported();
        }
        return isKnown ? Optional.empty() : Optional.of(advice(set));
    }

    /** For a command that can't tell the NameServers. */
    public static String advice(String set) {
        return "If '%s' will not return, run 'mqadmin wipeWritePerm -b %s' when it has stopped. Otherwise commands for its cluster wait for it."
                .formatted(set, ShellQuoting.nested(set));
    }
}
