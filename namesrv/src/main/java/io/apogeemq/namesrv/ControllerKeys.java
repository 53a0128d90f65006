package io.apogeemq.namesrv;

import static io.apogeemq.common.config.ConfigKey.bool;
import static io.apogeemq.common.config.ConfigKey.path;
import static io.apogeemq.common.config.ConfigKey.string;

import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigProblem;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.namesrv.controller.raft.RaftConfig;
import io.apogeemq.remoting.client.HostAndPort;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The settings of a controller, inside a name server or on its own. Names are RocketMQ's. */
final class ControllerKeys {
    private static final int MAX_PORT = 65_535;

    static final ConfigKey ENABLED =
            bool("enableControllerInNamesrv")
                    .means(
                            "Runs a controller in this process. It listens on a port of its own,"
                                    + " see controllerDLegerPeers.")
                    .build();
    static final ConfigKey GROUP =
            string("controllerDLegerGroup")
                    .defaultsTo("group1")
                    .means("Name of the controllers' Raft group, the same for all of them.")
                    .build();
    static final ConfigKey PEERS =
            string("controllerDLegerPeers")
                    .defaultsTo("n0-127.0.0.1:9878")
                    .checkedBy(
                            text ->
                                    peers(text).isEmpty()
                                            ? Optional.of("id-host:port;id-host:port")
                                            : Optional.empty())
                    .means(
                            "All controllers, 1, 3 or 5, as id-host:port separated by ';'. Brokers and"
                                    + " tools use the same ports. Members change only with mqadmin"
                                    + " addController and removeController.")
                    .build();
    static final ConfigKey SELF =
            string("controllerDLegerSelfId")
                    .defaultsTo("n0")
                    .means("Which of controllerDLegerPeers this controller is.")
                    .build();
    static final ConfigKey STORE_PATH =
            path("controllerStorePath")
                    .defaultShownAs("data/controller in the state directory")
                    .means("Directory of the controller's data.")
                    .build();
    static final ConfigKey ALLOWS_UNCLEAN =
            bool("enableElectUncleanMaster")
                    .reloadable()
                    .means(
                            "Whether a broker that may lack messages becomes master if no other can."
                                    + " The messages that it lacks are lost.")
                    .build();

    private ControllerKeys() {}

    /**
     * The Raft group.
     *
     * @throws ConfigException if this controller is none of its members
     */
    static RaftConfig raft(ConfigValues values, Path home) {
        List<ConfigProblem> conflicts = conflicts(values);
        if (!conflicts.isEmpty()) {
            throw new ConfigException(conflicts);
        }
        return new RaftConfig(
                values.text(GROUP),
                values.text(SELF),
                peers(values.text(PEERS)),
                storePath(values, home));
    }

    /** The settings with which a controller can't start. */
    static List<ConfigProblem> conflicts(ConfigValues values) {
        Set<String> ids = peers(values.text(PEERS)).keySet();
        return ids.contains(values.text(SELF))
                ? List.of()
                : List.of(values.problem(SELF, "expected one of controllerDLegerPeers: " + ids));
    }

    static Path storePath(ConfigValues values, Path home) {
        return values.path(STORE_PATH).orElse(home.resolve("data").resolve("controller"));
    }

    /** Addresses by id; empty if the text has another form. */
    private static SortedMap<String, String> peers(String text) {
        SortedMap<String, String> peers = new TreeMap<>();
        for (String peer : text.split(";")) {
            int dash = peer.indexOf('-');
            int colon = peer.lastIndexOf(':');
            if (dash < 1
                    || colon < dash + 2
                    || !peer.substring(colon + 1).matches("[0-9]{1,5}")
                    || HostAndPort.portOf(peer) > MAX_PORT
                    || peers.put(peer.substring(0, dash).trim(), peer.substring(dash + 1).trim())
                            != null) {
                return new TreeMap<>();
            }
        }
        return peers;
    }
}
