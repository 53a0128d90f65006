package io.apogeemq.admin.cli;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.Controllers;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.config.ConfigSchema;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.access.AccessKeys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The servers' own account, from the folder of a context. It is valid while no broker runs, when a
 * controller that has restarted knows no user.
 */
public final class ServersSecret {
    private ServersSecret() {}

    public static Optional<Credentials> of(Invocation call) {
        return call.context()
                .map(it -> it.folder().resolve("secrets.conf"))
                .filter(Files::isReadable)
                .flatMap(ServersSecret::read);
    }

    private static Optional<Credentials> read(Path file) {
        var schema = ConfigSchema.builder().add(AccessKeys.shared()).build();
        return AccessConfig.innerCredentials(
                schema.resolver().file(ConfigFile.read(file)).resolve());
    }

    /** Asks the controllers as the user, and as a server if they refuse a user that no option names. */
    public static void atControllers(Invocation call, Consumer<Controllers> request) {
        try {
            request.accept(call.admin().controllers());
        } catch (MqException e) {
            if (!Asked.isDenial(e)) {
                throw e;
            }
            Optional<Credentials> servers =
                    call.arguments().has(Identity.OPTION) ? Optional.empty() : of(call);
            if (servers.isEmpty()) {
                call.warn(
                        "A controller learns the super users from the masters. If none runs, sign with the accessKey and secretKey of "
                                + AccessKeys.INNER_CREDENTIALS
                                + ".");
                throw e;
            }
            call.warn(
                    "The controller refuses the user, so this is signed with the servers' secret.");
            try (AdminClient admin = call.adminAs(servers.get())) {
                request.accept(admin.controllers());
            }
        }
    }
}
