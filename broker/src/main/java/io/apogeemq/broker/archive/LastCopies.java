package io.apogeemq.broker.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.broker.core.Core;
import io.apogeemq.common.topic.Retention;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.protocol.topic.TopicConfigJson;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.archive.Block;
import io.apogeemq.store.archive.ObjectBuilder;
import io.apogeemq.store.archive.ObjectIndex;
import io.apogeemq.store.archive.ObjectName;
import io.apogeemq.store.archive.StoredQueues;
import io.apogeemq.store.archive.StoredQueues.Place;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uploads what a replica is about to delete and no object has. An object can vanish after the master has deleted its own
 * log file. Only a master changes chains, so these objects are foreign until {@code archiveAdopt} appends their messages.
 *
 * <p>Threads: under the lock of {@link Upkeep}.
 */
final class LastCopies {
    private static final Logger log = LoggerFactory.getLogger(LastCopies.class);
    private static final long OBJECT_BYTES = 4 << 20;

    /** Sorts before the terms of masters, so that no adoption takes such an object for the end of its chain. */
    private static final String TERM_PREFIX = "00";

    private final Core core;
    private final MessageStore store;
    private final StoredQueues queues;
    private final Archive archive;
    private final KeptRecords kept;
    private final Unarchived unarchived;
    private final SecureRandom random = new SecureRandom();

    LastCopies(Core core, Archive archive, Unarchived unarchived) {
        this.core = core;
        this.store = core.host().store();
        this.queues = store.storedQueues();
        this.archive = archive;
        this.kept = new KeptRecords(store, archive);
        this.unarchived = unarchived;
    }

    /** A topic that fails holds up no other. */
    void saveBelow(long logEnd) throws IOException {
        IOException failure = null;
        for (var archived : unarchived.topics().entrySet()) {
            Optional<Chain> chain = archive.chains.ofTopic(archived.getKey());
            Optional<TopicConfig> topic =
                    core.topics()
                            .configs()
                            .find(archived.getKey())
                            .map(unarchived::withKeptRetention);
            if (chain.isPresent() && topic.isPresent()) {
                try {
                    new OfTopic(chain.get(), topic.get(), archived.getValue(), logEnd).save();
                } catch (IOException e) {
                    failure = e;
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    /** The messages of one topic in the part of the log that is to go. */
    private final class OfTopic {
        private final Chain chain;
        private final TopicConfig topic;
        private final long logEnd;
        private final long expiresBefore;
        private final long[] safeBelow; // by queue id

        OfTopic(Chain chain, TopicConfig topic, int queueCount, long logEnd) {
            this.chain = chain;
            this.topic = topic;
            this.logEnd = logEnd;
            this.expiresBefore =
                    store.retention()
                            .expiresBefore(Retention.of(topic).orElse(unarchived.logRetention()));
            this.safeBelow = new long[queueCount];
        }

        void save() throws IOException {
            Optional<Place> oldest = oldestAtRisk();
            if (oldest.isEmpty()) {
                return;
            }
            List<Block> blocks = blocksOfChain(oldest.get().physicalOffset());
            pass(blocks);
            if (oldestAtRisk().isPresent()) {
                blocks.addAll(foreignBlocks());
                pass(blocks);
            }
            for (int queueId = 0; queueId < safeBelow.length; queueId++) {
                while (firstAtRisk(queueId).isPresent()) {
                    upload(queueId);
                }
            }
        }

        private Optional<Place> oldestAtRisk() {
            return IntStream.range(0, safeBelow.length)
                    .mapToObj(this::firstAtRisk)
                    .flatMap(Optional::stream)
                    .min(Comparator.comparingLong(Place::physicalOffset));
        }

        /** Passes the expired messages. */
        private Optional<Place> firstAtRisk(int queueId) {
            while (true) {
                Place next = queues.first(chain.topic(), queueId, safeBelow[queueId]).orElse(null);
                if (next == null || next.physicalOffset() >= logEnd) {
                    return Optional.empty();
                }
                safeBelow[queueId] = next.queueOffset();
                if (!hasExpired(next)) {
                    return Optional.of(next);
                }
                safeBelow[queueId]++;
            }
        }

        private boolean hasExpired(Place record) {
            long age = store.ageMillis(record.physicalOffset(), record.storeTimestamp());
            return record.storeTimestamp() > 0
                    && core.host().clock().millis() - age < expiresBefore;
        }

        private List<Block> blocksOfChain(long logFrom) throws IOException {
            List<Block> blocks = new ArrayList<>();
            long first =
                    archive.firstObject(
                            chain,
                            Math.max(chain.objects().deletedBelow(), chain.ownLogFrom()),
                            it -> it.logTo() <= logFrom);
            for (long number = first; number < chain.end(); number++) {
                Optional<ObjectIndex> object = archive.index(chain, number);
                object.ifPresent(it -> blocks.addAll(it.blocks()));
                if (object.filter(it -> it.logTo() >= logEnd).isPresent()) {
                    break;
                }
            }
            return blocks;
        }

        /** Another replica may have come first, or the table of this one may lag. */
        private List<Block> foreignBlocks() throws IOException {
            List<ObjectName> names = new ArrayList<>();
            archive.objects.list(
                    chain.folder() + '/',
                    object -> ObjectName.parse(object.name()).ifPresent(names::add));
            if (names.isEmpty()) {
                archive.requireHere(chain);
            }
            names.removeIf(chain::has);
            List<Block> blocks = new ArrayList<>();
            for (ObjectName name : names) {
                ObjectIndex object = archive.index(name.text()).orElse(null);
                if (object == null) {
                    continue;
                }
                if (object.logFrom() >= store.offsets().max() && name.number() >= chain.end()) {
                    break;
                }
                for (Block block : object.blocks()) {
                    if (isNeeded(block) && isOfThisLog(object, block)) {
                        blocks.add(block);
                    }
                }
            }
            return blocks;
        }

        private boolean isNeeded(Block block) {
            return block.queueId() < safeBelow.length
                    && block.endOffset() > safeBelow[block.queueId()]
                    && block.firstPhysicalOffset() < logEnd;
        }

        /** Compares the last record that both should have. */
        private boolean isOfThisLog(ObjectIndex object, Block block) throws IOException {
            long end = queues.maxOffset(chain.topic(), block.queueId());
            return kept.read(object, block).stream()
                    .filter(it -> it.queueOffset() < end)
                    .reduce((earlier, later) -> later)
                    .filter(kept::hasEntry)
                    .isPresent();
        }

        private void pass(List<Block> blocks) {
            blocks.sort(Comparator.comparingLong(Block::firstOffset));
            for (Block block : blocks) {
                int queueId = block.queueId();
                if (isNeeded(block)
                        && firstAtRisk(queueId).isPresent()
                        && block.firstOffset() <= safeBelow[queueId]) {
                    safeBelow[queueId] = Math.max(safeBelow[queueId], block.endOffset());
                }
            }
        }

        private void upload(int queueId) throws IOException {
            var records = new ObjectBuilder(chain.topic());
            var limits = new StoredQueues.Limits(logEnd, OBJECT_BYTES, true);
            long from = safeBelow[queueId];
            safeBelow[queueId] =
                    Math.max(from + 1, queues.copy(chain.topic(), queueId, from, limits, records));
            if (records.messages() == 0) {
                return;
            }
            // An adoption appends in the order of the names.
            HexFormat hex = HexFormat.of();
            String term = TERM_PREFIX + hex.toHexDigits(from) + hex.toHexDigits(random.nextLong());
            String name = new ObjectName(chain.folder(), 0, term).text();
            String settings = new String(TopicConfigJson.toJson(topic), UTF_8);
            archive.objects.put(
                    name,
                    records.finish(name, "", settings, Arrays.stream(safeBelow).boxed().toList()));
            log.error(
                    "the archive lacked messages that the master has deleted, so this replica has uploaded them; run 'mqadmin archiveAdopt' object={} messages={}",
                    name,
                    records.messages());
        }
    }
}
