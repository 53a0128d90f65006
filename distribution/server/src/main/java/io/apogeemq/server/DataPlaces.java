package io.apogeemq.server;

import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigProblem;
import io.apogeemq.common.config.ConfigSetting;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.common.io.StateDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses the folder whose {@code data/} a server uses where its settings name no place. It is the first of these:
 *
 * <pre>
 * APOGEE_STATE_DIR
 * the installation, or ~/.local/share/apogeemq, if it has the server's data
 * ~/.local/share/apogeemq for a separate server, since an upgrade replaces the installation
 * the installation
 * </pre>
 *
 * <p>Threads: confined to the main thread. Errors: {@link ConfigException} if the server would begin empty beside its data.
 */
final class DataPlaces {
    private final ServerProgram.Start start;
    private final ConfigValues values;
    private final Path settings;
    private final Path installation;
    private final Path userHome =
            Path.of(System.getProperty("user.home")).toAbsolutePath().normalize();
    private final Path outside = userHome.resolve(".local/share/apogeemq");
    private final Optional<Path> given;

    /** @param settings the server's file, which need not exist */
    DataPlaces(ServerProgram.Start start, ConfigValues values, Path settings) {
        this.start = start;
        this.values = values;
        this.settings = settings;
        this.installation = start.home();
        this.given = StateDirectory.given(start.environment());
    }

    Path ofSeparateServer(List<ServerData> kept) {
        return choose(kept, true);
    }

    /** Its new data stays in the installation, so that deleting that folder ends a trial. */
    Path ofStandalone() {
        return choose(List.of(ServerData.STORE, ServerData.KEY_VALUES), false);
    }

    private Path choose(List<ServerData> kept, boolean prefersOutside) {
        if (!Installations.isOne(installation)) { // a server that runs from classes has no history
            return given.orElse(installation);
        }
        List<ServerData> unnamed =
                kept.stream()
                        .filter(data -> setting(data).allMatch(it -> it.text().isEmpty()))
                        .toList();
        Path stateDir =
                given.or(() -> unnamed.stream().flatMap(this::holders).findFirst())
                        .orElseGet(
                                () ->
                                        prefersOutside && mayGoOutside(unnamed)
                                                ? outside
                                                : installation);
        unnamed.forEach(data -> check(data, data.in(stateDir)));
        return stateDir;
    }

    /** Empty if this program has no such setting. */
    private Stream<ConfigSetting> setting(ServerData data) {
        return values.settings().stream().filter(it -> it.key().name().equals(data.key()));
    }

    private Stream<Path> holders(ServerData data) {
        return Stream.of(installation, outside).filter(it -> data.isAt(data.in(it)));
    }

    /** Not if the account has no home, or if an operator has prepared the place in the installation. */
    private boolean mayGoOutside(List<ServerData> kept) {
        return Files.isWritable(userHome)
                && !Installations.hasDataDisk(installation)
                && kept.stream().noneMatch(it -> Files.exists(it.folderOf(it.in(installation))));
    }

    private void check(ServerData data, Path own) {
        if (setting(data).findAny().isEmpty()) {
            requireNoOtherOrAFolder(data, own);
        } else if (!data.isAt(own)) {
            requireNoOther(data, own);
        } else if (given.isEmpty() && holders(data).count() > 1) {
            throw refusal(
                    data,
                    "both '%1$s' and '%2$s' have data. Set %3$s=%1$s or %3$s=%2$s",
                    own,
                    data.in(outside));
        } else {
            rocketMqsPlaces(data)
                    .filter(it -> data.isAt(it) || isUnusedVolume(data, it, own))
                    .filter(it -> !data.isForeignAt(it))
                    .map(
                            it ->
                                    "'%1$s' is RocketMQ's default place, but this server's data is in '%2$s'; to use the first set %3$s=%1$s, or silence this with %3$s=%2$s"
                                            .formatted(it, own, data.key()))
                    .forEach(start.warnings()::add);
        }
    }

    private void requireNoOther(ServerData data, Path own) {
        Optional<Path> other = otherPlace(data);
        if (other.isPresent()) {
            throw refusal(
                    data,
                    rocketMqsPlaces(data).anyMatch(other.get()::equals)
                                    && data.isForeignAt(other.get())
                            ? "'%2$s' has the data of a RocketMQ controller, which ours can't read. Take over its replica sets as"
                                    + " docs/operating/switching.md says, and set %3$s=%1$s"
                            : "'%1$s' has no data, but '%2$s' has. To use that data, set %3$s=%2$s, or move it to '%1$s'."
                                    + " To begin empty, set %3$s=%1$s",
                    own,
                    other.get());
        }
        Optional<Path> volume =
                rocketMqsPlaces(data).filter(it -> isUnusedVolume(data, it, own)).findFirst();
        if (volume.isPresent()) {
            throw refusal(
                    data,
                    "a volume at RocketMQ's default place would stay empty. To use that volume, set %3$s=%2$s. Otherwise set %3$s=%1$s",
                    own,
                    volume.get());
        }
    }

    /** The state directory may be that folder, as it is for the systemd unit of the NameServer. */
    private static boolean isUnusedVolume(ServerData data, Path place, Path own) {
        return data.hasEmptyVolumeAt(place) && !own.startsWith(data.folderOf(place));
    }

    /** The NameServer of {@code mqstandalone} has no setting for its place, so its folder is the consent. */
    private void requireNoOtherOrAFolder(ServerData data, Path own) {
        Path folder = data.folderOf(own);
        Optional<Path> other = Files.exists(folder) ? Optional.empty() : otherPlace(data);
        if (other.isPresent()) {
            throw refusal(
                    data,
                    "the NameServer's folder '%1$s' is missing, but '%2$s' has data. Copy that folder there, or begin empty after: mkdir -p %1$s",
                    folder,
                    data.folderOf(other.get()));
        }
    }

    /** Whoever keeps data in {@code APOGEE_STATE_DIR} has none in earlier installations. */
    private Optional<Path> otherPlace(ServerData data) {
        Stream<Path> beside =
                given.isPresent()
                        ? Stream.empty()
                        : Installations.placesBeside(installation, data, settings);
        return Stream.of(holders(data).map(data::in), beside, rocketMqsPlaces(data))
                .flatMap(places -> places)
                .filter(data::isAt)
                .findFirst();
    }

    /** A Compose file that was written for RocketMQ's image mounts its volumes in that image's home. */
    private Stream<Path> rocketMqsPlaces(ServerData data) {
        return Stream.of(userHome, ProxyFile.IN_APACHES_IMAGE)
                .distinct()
                .flatMap(data::rocketMqsPlacesIn);
    }

    private static ConfigException refusal(ServerData data, String text, Path own, Path other) {
        String problem = "is not set, and " + text.formatted(own, other, data.key());
        return new ConfigException(List.of(new ConfigProblem(data.key(), "", "default", problem)));
    }
}
