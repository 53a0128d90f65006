package io.apogeemq.admin.cli;

import io.apogeemq.client.admin.AdminClient;
import java.io.PrintStream;
import java.util.Map;

/** Lets the simulation give mqadmin its client. */
public final class MqAdminOverClient {
    private MqAdminOverClient() {}

    /** Returns the exit code. Errors go to {@code out} too. */
    public static int run(String command, PrintStream out, AdminClient client) {
        String nameServers = client.connections().nameServers().addresses();
        return MqAdmin.run(
                command.split(" ", -1), out, Map.of("NAMESRV_ADDR", nameServers), client);
    }
}
