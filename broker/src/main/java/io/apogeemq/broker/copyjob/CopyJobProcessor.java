package io.apogeemq.broker.copyjob;

import static io.apogeemq.common.access.Action.GET;
import static io.apogeemq.common.access.Action.UPDATE;
import static io.apogeemq.remoting.protocol.copyjob.CopyJobRequestHeader.CHECK;
import static io.apogeemq.remoting.protocol.copyjob.CopyJobRequestHeader.FINISH;
import static io.apogeemq.remoting.protocol.copyjob.CopyJobRequestHeader.FORGET;
import static io.apogeemq.remoting.protocol.copyjob.CopyJobRequestHeader.RELEASE;
import static io.apogeemq.remoting.protocol.copyjob.CopyJobRequestHeader.SIZE;
import static io.apogeemq.remoting.protocol.copyjob.CopyJobRequestHeader.START;
import static io.apogeemq.remoting.protocol.copyjob.CopyJobRequestHeader.STATUS;
import static io.apogeemq.remoting.protocol.copyjob.CopyJobRequestHeader.STOP;

import io.apogeemq.broker.copier.CopyEngine;
import io.apogeemq.broker.copier.Job;
import io.apogeemq.broker.copier.JobSpec;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.redelivery.PopRetries;
import io.apogeemq.broker.state.Confirmations;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.copyjob.CopyJobList;
import io.apogeemq.remoting.protocol.copyjob.CopyJobRequestHeader;
import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import io.apogeemq.remoting.protocol.copyjob.CopySizeHeader;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import java.util.List;
import java.util.stream.Stream;

/**
 * COPY_JOB (30060): starts, ends and reports copy jobs. Redrives have a request of their own, and are not listed.
 *
 * <p>Threads: the admin executor.
 */
final class CopyJobProcessor implements RequestProcessor {
    static final Permission PERMISSION =
            Permission.cluster(GET)
                    .except(
                            "to start or end a job",
                            request -> !CopyJobProcessor.isQuestion(request),
                            Permission.cluster(UPDATE)
                                    .and(
                                            Permission.using(
                                                    "to start one, Sub on its source and Pub on its target",
                                                    CopyJobProcessor::requireTopics)));

    private final CopyEngine engine;
    private final HoldTable holds;
    private final CopyRules rules;
    private final CopySpace space;
    private final Confirmations confirmations;

    CopyJobProcessor(Core core, CopyEngine engine, HoldTable holds, CopyRules rules) {
        this.engine = engine;
        this.holds = holds;
        this.rules = rules;
        this.space = new CopySpace(core.host().store());
        this.confirmations = core.state().confirmations();
    }

    @Override
    public void process(RemotingCommand request, Reply reply) {
        var header = request.fields().as(CopyJobRequestHeader.class);
        String name = header.name();
        switch (header.action()) {
            case STATUS -> {
                reply.succeed(null, list(name));
                return;
            }
            case SIZE -> {
                long bytes = size(WireJson.read(request.bodyBytes(), CopyOrder.class));
                reply.succeed(new CopySizeHeader(bytes));
                return;
            }
            case CHECK -> {
                check(
                        WireJson.read(request.bodyBytes(), CopyOrder.class),
                        request.fields().as(CopySizeHeader.class));
                reply.succeed(CommandHeader.EMPTY);
                return;
            }
            case START -> name = start(WireJson.read(request.bodyBytes(), CopyOrder.class));
            case FINISH -> engine.tell(name, JobSpec.Wish.FINISH);
            case STOP -> engine.tell(name, JobSpec.Wish.STOP);
            case FORGET ->
                    engine.forget(name, request.fields().has(CopyJobRequestHeader.KEEPS_NAME));
            case RELEASE -> release(name);
            default ->
                    throw RequestRefused.invalid(
                            "the action must be size, check, start, status, finish, stop, forget or release");
        }
        Confirmations.answer(confirmations.confirm(), reply, list(name));
    }

    private long size(CopyOrder order) {
        rules.checkSource(order.sourceBroker(), order.sourceTopic());
        CopyRules.checkRanges(order.ranges());
        return space.estimatedBytes(order);
    }

    private void check(CopyOrder order, CopySizeHeader size) {
        rules.check(order);
        engine.requireRoom(false);
        space.require(size.bytes(), "choose another broker");
    }

    private String start(CopyOrder order) {
        rules.check(order);
        confirmations.requireReplicas();
        engine.change(() -> engine.starting(order));
        return order.name();
    }

    private void release(String name) {
        engine.change(
                () ->
                        holds.all().stream()
                                .filter(hold -> hold.job().equals(name))
                                .map(HoldTable::removal)
                                .toList());
    }

    private byte[] list(String name) {
        Stream<Job> jobs =
                name.isEmpty()
                        ? engine.jobs().stream().filter(job -> !job.isRetired())
                        : engine.find(name).stream();
        return new CopyJobList(
                        jobs.filter(job -> !job.isRedrive()).map(Job::status).toList(),
                        holds.all().stream()
                                .filter(hold -> name.isEmpty() || hold.job().equals(name))
                                .toList())
                .toJson();
    }

    private static boolean isQuestion(RemotingCommand request) {
        return List.of(STATUS, SIZE, CHECK)
                .contains(request.fields().as(CopyJobRequestHeader.class).action());
    }

    private static void requireTopics(RemotingCommand request, Rights rights) {
        if (request.fields().as(CopyJobRequestHeader.class).action().equals(START)) {
            CopyOrder order = WireJson.read(request.bodyBytes(), CopyOrder.class);
            rights.requireTopic(order.sourceTopic(), Rights.SUB);
            rights.requireTopic(order.targetTopic(), Rights.PUB);
            PopRetries.requireAllPopped(order.sourceTopic(), rights);
            PopRetries.requireAllPopped(order.targetTopic(), rights);
        }
    }
}
