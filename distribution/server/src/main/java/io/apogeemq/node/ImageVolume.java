package io.apogeemq.node;

import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigValues;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Keeps a node's data out of the container image's default volume, which may be anonymous. The image sets {@code
 * APOGEE_STATE_DIR} for all programs, and repeats it in a second variable. So its default can be told from an operator's
 * choice, which overrides {@code node.conf}.
 *
 * <p>Threads: pure functions, which read the disk.
 */
public final class ImageVolume {
    private static final String VARIABLE = NodeKeys.STATE_DIR.environmentName();
    private static final String OF_IMAGE = VARIABLE + "_OF_IMAGE";

    private ImageVolume() {}

    /**
     * Resolves a node's settings. They name the volume only if it has data already, or if no other place can be written.
     *
     * @param settings resolves them with an environment
     * @throws ConfigException if both places have data
     */
    public static ConfigValues resolve(
            Path folder,
            Map<String, String> environment,
            Function<Map<String, String>, ConfigValues> settings) {
        ConfigValues withVolume = settings.apply(environment);
        if (!isDefault(environment)) {
            return withVolume;
        }
        Map<String, String> others = new HashMap<>(environment);
        others.remove(VARIABLE);
        ConfigValues own = settings.apply(others);
        Path volume = NodeKeys.stateDir(folder, withVolume).resolve(NodeFiles.DATA);
        Path data = NodeKeys.stateDir(folder, own).resolve(NodeFiles.DATA);
        if (isSame(volume, data)) {
            return own;
        }
        String firstSet = ClusterPlan.setName(own.text(NodeKeys.PREFIX), 0);
        if (!hasData(volume, firstSet)) {
            boolean hasPlace =
                    own.isSet(NodeKeys.STATE_DIR) || Files.isWritable(folder) || Files.exists(data);
            return hasPlace ? own : withVolume;
        }
        if (hasData(data, firstSet)) {
            throw new ConfigException(
                    "both '%s' and '%s' have a node's data; move the outdated one away, or choose one with the argument stateDir=FOLDER"
                            .formatted(volume, data));
        }
        return withVolume;
    }

    /** A warning if the node uses the volume, although nobody has chosen it. */
    public static Optional<String> warning(NodeSettings node, Map<String, String> environment) {
        return node.given().settings().stream()
                .filter(
                        it ->
                                isDefault(environment)
                                        && it.key().equals(NodeKeys.STATE_DIR)
                                        && it.source().endsWith(VARIABLE))
                .findAny()
                .map(
                        it ->
                                "this node's messages are in '%s', which is an anonymous volume unless you have mounted one there. If you have, write stateDir=%s into node.conf. Otherwise stop the node, and move them to its stateDir or its folder before you remove the container"
                                        .formatted(node.dataDir(), it.text()));
    }

    private static boolean isDefault(Map<String, String> environment) {
        return environment.containsKey(OF_IMAGE)
                && environment.get(OF_IMAGE).equals(environment.get(VARIABLE));
    }

    /** A store that was copied in for the first start has no owner yet. */
    private static boolean hasData(Path data, String firstSet) {
        return Files.exists(data.resolve(DataOwner.FILE))
                || Files.exists(data.resolve(firstSet).resolve(OldStore.LOG));
    }

    private static boolean isSame(Path one, Path other) {
        try {
            return Files.isSameFile(one, other);
        } catch (IOException missing) {
            return false;
        }
    }
}
