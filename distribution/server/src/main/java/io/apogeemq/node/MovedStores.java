package io.apogeemq.node;

import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.replication.MemberStore;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import java.nio.file.Files;

/** Keeps the default retention from a store that was copied to a new node. A store does not record how long its broker kept messages. */
public final class MovedStores {
    private MovedStores() {}

    /**
     * Call it before the node writes anything.
     *
     * @throws MqException unless the operator has written a retention for each such store
     */
    public static void check(NodeSettings node) {
        if (Files.exists(node.folder().resolve(NodeFiles.JOINED))
                || Files.exists(node.dataDir().resolve(DataOwner.FILE))) {
            return;
        }
        for (BrokerConfig broker : node.brokers()) {
            if (Files.isDirectory(broker.configDir())
                    && Files.notExists(MemberStore.restoredMarker(broker.configDir()))
                    && !broker.values().isSet(RetentionKeys.FILE_RESERVED_TIME)) {
                throw new MqException(
                        ErrorCategory.CALLER,
                        "'%s' is the store of another broker, which may have kept messages for longer than this node would; write that broker's value into node.conf of all nodes, such as fileReservedTime=72"
                                .formatted(broker.store().rootDir()));
            }
        }
    }
}
