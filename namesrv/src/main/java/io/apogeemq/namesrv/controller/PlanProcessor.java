package io.apogeemq.namesrv.controller;

import io.apogeemq.namesrv.controller.model.Answer;
import io.apogeemq.namesrv.controller.model.ControllerState;
import io.apogeemq.namesrv.controller.model.Decision;
import io.apogeemq.namesrv.controller.model.PutPlan;
import io.apogeemq.namesrv.controller.raft.Consensus;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.controller.PlanChange;
import io.apogeemq.remoting.server.Reply;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Shows and replaces the plan of the nodes. Threads: any.
 *
 * @param commands where a command may block
 */
record PlanProcessor(Consensus raft, Executor commands) {
    private static final int MAX_BYTES = 256 * 1024;

    /** GET_PLAN (30434): any member answers, so that nodes learn it without a quorum. */
    void get(RemotingCommand request, Reply reply) {
        reply.succeedWith(raft.state().plan());
    }

    /** PUT_PLAN (30435). */
    void put(RemotingCommand request, Reply reply) {
        if (request.body().readableBytes() > MAX_BYTES) {
            throw new RequestRefused(
                    ResponseCode.CONTROLLER_INVALID_REQUEST,
                    "a plan has at most " + MAX_BYTES + " bytes");
        }
        PlanChange change = WireJson.read(request.bodyBytes(), PlanChange.class);
        reply.rights().note("version", Long.toString(change.plan().version()));
        var command = new PutPlan(change.expectedVersion(), change.plan());
        GroupProcessor.answer(
                reply,
                raft.confirmedState().thenComposeAsync(state -> decide(command, state), commands),
                granted -> reply.succeed());
    }

    /** What changes nothing stays out of the log. */
    private CompletableFuture<Answer> decide(PutPlan command, ControllerState state) {
        Decision trial = state.apply(command);
        return trial.state().equals(state)
                ? CompletableFuture.completedFuture(trial.answer())
                : raft.submit(command);
    }
}
