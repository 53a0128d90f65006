package io.apogeemq.broker.copier;

import io.apogeemq.broker.state.Holdings;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateTable;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.remoting.protocol.growth.Work;
import io.apogeemq.store.MessageReads;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The recorded copy jobs of a broker, by name. Each has two keys in the journal, so that an administrator and the running job
 * never overwrite each other: {@code spec/NAME}, whose removal removes the job, and {@code progress/NAME}.
 *
 * <p>Threads: changed under the lock of the journal; any thread reads.
 */
public final class JobTable extends StateTable {
    private static final String NAME = "copyJobs";
    private static final String SPEC = "spec/";
    private static final String PROGRESS = "progress/";

    private volatile Map<String, Job> jobs = new ConcurrentSkipListMap<>();

    public JobTable() {
        super(NAME, "copyJobs.json");
    }

    Optional<Job> find(String name) {
        return Optional.ofNullable(jobs.get(name));
    }

    Collection<Job> all() {
        return jobs.values();
    }

    /** Physical offset of the oldest record that a job needs: a source in this store, or a copy that is not counted yet. */
    public long oldestNeeded(MessageReads store, String brokerName) {
        long oldest = Long.MAX_VALUE;
        for (Job job : all()) {
            if (job.hasEnded() || job.isRedrive()) { // a slow redrive must not fill the disk
                continue;
            }
            CopyOrder order = job.spec().order();
            oldest = Math.min(oldest, job.progress().copiesFrom());
            if (order.sourceBroker().equals(brokerName)) {
                oldest =
                        Math.min(
                                oldest,
                                SourceQueues.oldestOf(
                                        store,
                                        order.sourceTopic(),
                                        job.progress().uncopied(order)));
            }
        }
        return oldest;
    }

    /** The ranges of a topic of this broker that running jobs have yet to copy. */
    public Stream<CopyRange> uncopied(String topic, String brokerName) {
        return all().stream()
                .filter(job -> !job.hasEnded() && !job.isRedrive())
                .filter(job -> job.spec().order().sourceBroker().equals(brokerName))
                .filter(job -> job.spec().order().sourceTopic().equals(topic))
                .flatMap(job -> job.progress().uncopied(job.spec().order()).stream());
    }

    static StateEntry entry(JobSpec spec) {
        return new StateEntry(NAME, SPEC + spec.name(), spec.toJson());
    }

    static StateEntry entry(String name, JobProgress progress) {
        return new StateEntry(NAME, PROGRESS + name, progress.toJson());
    }

    static StateEntry removal(Job job) {
        return StateEntry.removal(NAME, SPEC + job.name());
    }

    /** The jobs that read or write a topic. A group may have been moved past what they have yet to copy. */
    public Stream<Work> work(Holdings.Scope scope, MessageReads store, String brokerName) {
        List<Work> work = new ArrayList<>();
        for (Job job : all()) {
            CopyOrder order = job.spec().order();
            if (!scope.has(order.sourceTopic()) && !scope.has(order.targetTopic())) {
                continue;
            }
            long left = job.status().remaining();
            if (!job.hasEnded()) {
                String words =
                        job.isRedrive()
                                ? "a redrive of '" + order.sourceTopic() + "' is running"
                                : "copy job '" + job.name() + "' has not ended (see copyJobs)";
                work.add(Work.of(Work.Fate.AWAITED, Math.max(1, left), words));
            } else if (!job.isRedrive()
                    && order.sourceBroker().equals(brokerName)
                    && SourceQueues.hasAny(
                            store, order.sourceTopic(), job.progress().uncopied(order))) {
                String words =
                        "copy job '%s' was stopped with %d messages to go: run its command again, or give them up with copyJobs --forget"
                                .formatted(job.name(), left);
                work.add(Work.of(Work.Fate.AWAITED, left, words));
            }
        }
        return work.stream();
    }

    /**
     * An ended job goes with its copies, so that the same order can fill a new topic of that name. So does the job of a move:
     * the deletion ends its plan, and nobody would stop it.
     */
    public List<StateEntry> entriesForDeleted(String topic) {
        return all().stream()
                .filter(
                        job ->
                                (job.hasEnded() || isOfMove(job.spec().order()))
                                        && !job.isRedrive()
                                        && job.spec().order().targetTopic().equals(topic))
                .map(JobTable::removal)
                .toList();
    }

    private static boolean isOfMove(CopyOrder order) {
        return order.name().startsWith(CopyOrder.MOVE_PREFIX);
    }

    @Override
    public void apply(List<StateEntry> entries, long endOffset) {
        for (StateEntry entry : entries) {
            String key = entry.key();
            String name = key.substring(key.indexOf('/') + 1);
            if (entry.isRemoval()) {
                jobs.remove(name);
            } else if (key.startsWith(SPEC)) {
                JobSpec spec = WireJson.object(entry.value()).as(JobSpec.class);
                Job old = jobs.get(name);
                JobProgress progress =
                        old == null
                                ? JobProgress.initial(spec.order(), spec.logOffset())
                                : old.progress();
                jobs.put(name, new Job(spec, progress, ""));
            } else if (key.startsWith(PROGRESS)) {
                JobProgress progress = WireJson.read(entry.value(), JobProgress.class);
                jobs.computeIfPresent(name, (same, old) -> new Job(old.spec(), progress, ""));
            }
        }
    }

    @Override
    public Consumer<JsonOut> snapshot() {
        List<JsonBody> rows = all().stream().map(JobTable::row).toList();
        return out -> out.objects("jobs", rows);
    }

    private static JsonBody row(Job job) {
        return out ->
                out.beginObject()
                        .member("progress", job.progress())
                        .member("spec", job.spec())
                        .endObject();
    }

    @Override
    public void restore(JsonObject snapshot) {
        Map<String, Job> restored = new ConcurrentSkipListMap<>();
        for (JsonObject row : snapshot.arrayOrEmpty("jobs").toObjects(it -> it)) {
            JobSpec spec = row.requireObject("spec").as(JobSpec.class);
            restored.put(
                    spec.name(),
                    new Job(spec, row.requireObject("progress").as(JobProgress.class), ""));
        }
        jobs = restored;
    }
}
