package io.apogeemq.broker.archive;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.message.BatchEncoder;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PackedBatch;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.admin.ArchiveChangeHeader;
import io.apogeemq.remoting.protocol.admin.ArchiveStatus;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.remoting.protocol.topic.CreateTopicRequestHeader;
import io.apogeemq.store.archive.FolderStore;
import io.apogeemq.store.archive.FoundChain;
import io.apogeemq.store.archive.ObjectIndex;
import io.apogeemq.store.archive.ObjectReader;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** A broker that archives to a folder at once, and checks its retention ten times a second. */
public final class ArchivingBroker implements AutoCloseable {

    public final BrokerFixture fixture;
    private final Path archive;

    public ArchivingBroker(Path store, Path archive, String... settings) {
        this(StoreFiles.onDisk(), store, archive, settings);
    }

    ArchivingBroker(StoreFiles files, Path store, Path archive, String... settings) {
        this.archive = archive;
        Map<String, String> all = new LinkedHashMap<>();
        Stream.concat(
                        Stream.of(
                                "archiveLocation=" + archive,
                                "archiveMaxDelay=0",
                                "cleanResourceInterval=100",
                                "deleteCommitLogFilesInterval=0",
                                "mappedFileSizeCommitLog=1m"),
                        Stream.of(settings))
                .forEach(it -> all.put(it.substring(0, it.indexOf('=')), it));
        fixture =
                new BrokerFixture(
                        config ->
                                config.toBuilder()
                                        .checkpointInterval(Duration.ofMillis(50))
                                        .build(),
                        files,
                        store,
                        all.values().toArray(String[]::new));
    }

    static void until(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(20)).until(condition);
    }

    static void succeeds(Answer answer) {
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
    }

    public void create(String topic, int queues, String attributes) {
        succeeds(
                fixture.call(
                        RequestCode.UPDATE_AND_CREATE_TOPIC,
                        new CreateTopicRequestHeader(
                                topic,
                                "TBW102",
                                queues,
                                queues,
                                6,
                                "SINGLE_TAG",
                                0,
                                false,
                                attributes,
                                false)));
    }

    /** Of a topic with one queue, whatever that drops. */
    void setRetention(String topic, String retention) {
        changeAttributes(topic, "+retention=" + retention);
    }

    void changeAttributes(String topic, String changes) {
        succeeds(
                fixture.call(
                        RequestCode.UPDATE_AND_CREATE_TOPIC,
                        new CreateTopicRequestHeader(
                                topic, "TBW102", 1, 1, 6, "SINGLE_TAG", 0, false, changes, true)));
    }

    void set(String setting) {
        succeeds(
                fixture.call(
                        RemotingCommand.request(
                                RequestCode.UPDATE_BROKER_CONFIG,
                                CommandHeader.EMPTY,
                                setting.getBytes(StandardCharsets.UTF_8))));
    }

    /** What a consumer of queue 0 gets from an offset on, until a pull brings nothing. */
    public List<MessageExt> read(String topic, long from) {
        List<MessageExt> all = new ArrayList<>();
        Answer answer = fixture.pull(topic, 0, from);
        while (answer.code() == ResponseCode.SUCCESS) {
            all.addAll(answer.messages());
            answer = fixture.pull(topic, 0, answer.number("nextBeginOffset"));
        }
        return all;
    }

    void delete(String topic) {
        succeeds(fixture.call(RequestCode.DELETE_TOPIC_IN_BROKER, out -> out.put("topic", topic)));
    }

    /** Returns when they are in their queue, and the archive would take all of them. */
    void send(String topic, int queueId, int messages, int bodyBytes) {
        long last = -1;
        for (int i = 0; i < messages; i++) {
            Answer sent = fixture.send(topic, queueId, "", new byte[bodyBytes]);
            succeeds(sent);
            last = sent.number("queueOffset");
        }
        fixture.awaitVisible(topic, queueId, last + 1);
    }

    public void sendBatch(String topic, List<Message> batch) {
        var header =
                new SendMessageRequestHeader(
                        "PG",
                        topic,
                        "TBW102",
                        4,
                        0,
                        0,
                        1,
                        0,
                        0,
                        false,
                        SendMessageRequestHeader.NO_LIMIT,
                        true,
                        "brk-a");
        succeeds(BrokerFixture.get(fixture.sendAsync(header, "", BatchEncoder.encode(batch))));
    }

    /** Leaves all that was sent so far in the archive alone. Needs {@code fileReservedTime=1}. */
    public void deleteLog() {
        long end = Long.parseLong(fixture.status().get("commitLogMaxOffset"));
        create("Filler", 1, "");
        send("Filler", 0, 3, 400_000);
        fixture.skip(Duration.ofHours(2));
        until(
                () -> {
                    fixture.call(RequestCode.DELETE_EXPIRED_COMMITLOG, CommandHeader.EMPTY);
                    return logStart() >= end;
                });
    }

    ArchiveStatus status() {
        Answer answer = fixture.call(RequestCode.GET_ARCHIVE_STATUS, CommandHeader.EMPTY);
        succeeds(answer);
        return WireJson.read(answer.body(), ArchiveStatus.class);
    }

    ArchiveStatus.Topic status(String topic) {
        return status().topics().stream()
                .filter(it -> it.topic().equals(topic) && it.deletedMillis() == 0)
                .findFirst()
                .orElseThrow();
    }

    Answer change(String action, String folder) {
        return fixture.call(RequestCode.CHANGE_ARCHIVE, new ArchiveChangeHeader(action, folder));
    }

    void awaitProblem(String words) {
        until(() -> status().problems().toString().contains(words));
    }

    public ArchiveStatus.Topic awaitArchived(String topic) {
        until(() -> status(topic).waitingMessages() == 0);
        return status(topic);
    }

    List<ObjectIndex> objects(String folder) throws IOException {
        var objects = new FolderStore(archive);
        List<ObjectIndex> all = new ArrayList<>();
        for (FoundChain.Span span : FoundChain.in(objects, folder)) {
            for (long number = span.from(); number < span.end(); number++) {
                all.add(new ObjectReader(objects).index(span.nameOf(number)));
            }
        }
        return all;
    }

    /** The offsets of a queue's messages, as the files of the archive have them. */
    List<Long> offsets(String folder, int queueId) throws IOException {
        var reader = new ObjectReader(new FolderStore(archive));
        List<MessageExt> all = new ArrayList<>();
        for (ObjectIndex object : objects(folder)) {
            for (ByteBuffer records : reader.blocks(object, object.blocks())) {
                while (records.hasRemaining()) {
                    all.addAll(PackedBatch.unpack(RecordDecoder.decode(records)));
                }
            }
        }
        return all.stream()
                .filter(it -> it.queueId() == queueId)
                .map(MessageExt::queueOffset)
                .toList();
    }

    long logStart() {
        return Long.parseLong(fixture.status().get("commitLogMinOffset"));
    }

    public List<String> files() {
        return filesIn(archive);
    }

    static List<String> filesIn(Path folder) {
        List<String> names = new ArrayList<>();
        try {
            new FolderStore(folder).list("", it -> names.add(it.name()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return names;
    }

    @Override
    public void close() {
        fixture.close();
    }
}
