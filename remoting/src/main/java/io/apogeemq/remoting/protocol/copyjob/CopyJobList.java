package io.apogeemq.remoting.protocol.copyjob;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import java.util.List;

/**
 * Body of the reply to COPY_JOB (30060) and DIVERT_BACKLOG (30063).
 *
 * @param jobs of the broker, by name
 * @param holds what it keeps for the jobs of other brokers
 */
public record CopyJobList(List<CopyStatus> jobs, List<CopyHold> holds) implements JsonBody {

    public CopyJobList {
        jobs = List.copyOf(jobs);
        holds = List.copyOf(holds);
    }

    public CopyJobList(List<CopyStatus> jobs) {
        this(jobs, List.of());
    }

    public static CopyJobList fromJson(byte[] body) {
        JsonObject in = WireJson.object(body);
        return new CopyJobList(
                in.arrayOrEmpty("jobs").toObjects(CopyStatus::read),
                in.arrayOrEmpty("holds").toObjects(CopyHold::read));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject().objects("holds", holds).objects("jobs", jobs).endObject();
    }
}
