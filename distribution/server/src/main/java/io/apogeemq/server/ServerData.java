package io.apogeemq.server;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** What servers keep on disk: the setting that names its place, the default places, and how to recognise it. */
enum ServerData {
    STORE("storePathRootDir", "store", List.of("store")),
    KEY_VALUES("kvConfigPath", "namesrv/kvConfig.json", List.of("namesrv/kvConfig.json")),
    /** Only of a NameServer that has no file of its own. */
    SAVED_SETTINGS("configStorePath", "namesrv/namesrv.properties", List.of()),
    CONTROLLER(
            "controllerStorePath",
            "controller",
            List.of("DLedgerController", "DledgerController", "jRaftController"));

    private final String key;
    private final String inDataFolder;
    private final List<String> inRocketMqsHome;

    ServerData(String key, String inDataFolder, List<String> inRocketMqsHome) {
        this.key = key;
        this.inDataFolder = inDataFolder;
        this.inRocketMqsHome = inRocketMqsHome;
    }

    String key() {
        return key;
    }

    /** Our default place. */
    Path in(Path stateDir) {
        return stateDir.resolve("data").resolve(inDataFolder);
    }

    Stream<Path> rocketMqsPlacesIn(Path home) {
        return inRocketMqsHome.stream().map(home::resolve);
    }

    /** The folder of a place, which may be a file. */
    Path folderOf(Path place) {
        return this == STORE || this == CONTROLLER ? place : place.getParent();
    }

    /** A folder that this account may not look into counts as having data. */
    boolean isAt(Path place) {
        Path folder = folderOf(place);
        if (isClosed(folder) || (folder.endsWith(ownFolder()) && isClosed(folder.getParent()))) {
            return true;
        }
        return switch (this) {
            case STORE ->
                    Stream.of("commitlog", "consumequeue", "config")
                            .anyMatch(it -> hasFiles(place.resolve(it)));
            case KEY_VALUES ->
                    Stream.of(place, Path.of(place + ".bak"), folder.resolve("administrators.json"))
                            .anyMatch(Files::exists);
            case SAVED_SETTINGS -> Files.exists(place);
            case CONTROLLER -> hasFiles(place);
        };
    }

    /** Whether a place has data in a format that our server can't open. */
    boolean isForeignAt(Path place) {
        return this == CONTROLLER
                && hasFiles(place)
                && Files.notExists(place.resolve("group.json"));
    }

    /** Whether the folder of a place looks like a volume that nothing has been written to. */
    boolean hasEmptyVolumeAt(Path place) {
        return Files.isDirectory(folderOf(place)) && !hasFiles(folderOf(place));
    }

    private Path ownFolder() {
        return folderOf(Path.of("data", inDataFolder));
    }

    private static boolean isClosed(Path folder) {
        return Files.isDirectory(folder) && !Files.isExecutable(folder);
    }

    private static boolean hasFiles(Path folder) {
        String[] names = folder.toFile().list();
        return names == null
                ? Files.isDirectory(folder)
                : Stream.of(names).anyMatch(it -> !it.equals("lost+found") && !it.startsWith("."));
    }
}
