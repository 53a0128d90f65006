package io.apogeemq.broker.salvage;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.replication.Follower;
import io.apogeemq.broker.site.Site;
import io.apogeemq.broker.state.RestoredUntil;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.salvage.LossRangeHeader;
import io.apogeemq.remoting.protocol.salvage.PageHeader;
import io.apogeemq.remoting.protocol.salvage.SalvageList;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.commitlog.LightQueues;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.loss.Loss;
import io.apogeemq.store.loss.Loss.Cause;
import io.apogeemq.store.loss.LostRecords;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lends what this member has of lost messages, and gives them up when they are salvaged. Threads: admin. */
final class LostParts {
    private static final Logger log = LoggerFactory.getLogger(LostParts.class);
    private static final int PAGE_BYTES = 1 << 20;

    private final FeatureHost host;
    private final MessageStore store;
    private final LostRecords records;
    private final Site site;
    private final Optional<Follower> follower;

    LostParts(FeatureHost host, Site site, Optional<Follower> follower) {
        this.host = host;
        this.store = host.store();
        this.records = store.losses().records();
        this.site = site;
        this.follower = follower;
    }

    void list(RemotingCommand request, Reply reply) throws IOException {
        String refusal =
                follower.filter(it -> it.connectedMaster().isEmpty())
                        .map(it -> it.state().text())
                        .orElse("");
        long restoredUntil =
                new RestoredUntil(store.smallFiles(), host.configDir()).find().orElse(-1L);
        var list =
                new SalvageList(
                        host.isMaster(),
                        site.isStandby(),
                        refusal,
                        site.otherNameServers(),
                        restoredUntil,
                        records.places().stream().map(this::part).toList());
        reply.succeed(CommandHeader.EMPTY, list.toJson());
    }

    private SalvageList.Part part(LostRecords.Place place) {
        Loss loss = place.loss();
        long sharedEnd = loss.cause() == Cause.DISPLACED ? loss.to() : loss.from();
        // A log that was given up as a whole began with a file, and its offsets were not the
        // master's.
        boolean mayBeForeign = sharedEnd % store.replicaLog().fileBytes() == 0;
        return new SalvageList.Part(
                loss.number(),
                place.folder(),
                place.from(),
                place.to(),
                sharedEnd,
                mayBeForeign && loss.cause() != Cause.DISPLACED ? 0 : records.crcBefore(sharedEnd),
                loss.cause() == Cause.NOT_ON_MASTER,
                loss.cause() != Cause.LOST_END && place.from() < place.to(),
                place.isAcknowledged());
    }

    void read(RemotingCommand request, Reply reply) throws IOException {
        LossRangeHeader asked = request.fields().as(LossRangeHeader.class);
        Loss loss = store.losses().find(asked.loss()).orElse(null);
        if (loss == null || !records.has(loss, asked.folder())) {
            throw RequestRefused.busy(
                    "the records of loss '"
                            + asked.loss()
                            + "' are no longer there, list them again");
        }
        var page = new ByteArrayOutputStream();
        long to = Math.min(asked.to(), loss.to());
        LostRecords.Read read =
                records.read(
                        asked.folder(),
                        Math.max(asked.from(), loss.from()),
                        to,
                        PAGE_BYTES,
                        (scanner, record) -> {
                            if (loss.cause() != Cause.DISPLACED || isDisplaced(scanner)) {
                                byte[] bytes = new byte[record.remaining()];
                                record.get(bytes);
                                page.writeBytes(bytes);
                            }
                        });
        reply.succeed(
                new PageHeader(asked.from(), read.end(), 0, read.end() >= to, read.hasDamage()),
                page.toByteArray());
    }

    private boolean isDisplaced(RecordScanner record) {
        return isTaken(record.topic(), record.queueId(), record.queueOffset(), record)
                || LightQueues.of(record).stream()
                        .anyMatch(it -> isTaken(it.queue(), 0, it.queueOffset(), record));
    }

    private boolean isTaken(String topic, int queueId, long queueOffset, RecordScanner record) {
        long holder = store.physicalOffset(topic, queueId, queueOffset);
        return holder >= store.offsets().min() && holder != record.physicalOffset();
    }

    void truncate(RemotingCommand request, Reply reply) {
        store.losses().allowTruncation(request.fields().as(LossRangeHeader.class).loss());
        follower.ifPresent(Follower::hurry);
        reply.succeed();
    }

    void end(RemotingCommand request, Reply reply) throws IOException {
        LossRangeHeader asked = request.fields().as(LossRangeHeader.class);
        Optional<Loss> lostEnd =
                store.losses().find(asked.loss()).filter(it -> it.cause() == Cause.LOST_END);
        if (lostEnd.isPresent()) { // its hole stays, and so does its report
            if (records.has(lostEnd.get(), asked.folder())) {
                records.markSalvaged(asked.folder());
            }
            reply.succeed();
            return;
        }
        for (Loss loss : store.losses().salvaged(asked.loss(), asked.from(), asked.to())) {
            log.info("a loss is salvaged number={} cause={}", loss.number(), loss.cause());
        }
        reply.succeed();
    }
}
