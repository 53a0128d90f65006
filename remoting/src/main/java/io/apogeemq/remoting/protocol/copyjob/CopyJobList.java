package io.apogeemq.remoting.protocol.copyjob;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import java.util.List;

/** Body of the reply to COPY_JOB (30060) and DIVERT_BACKLOG (30063): jobs by name. */
public record CopyJobList(List<CopyStatus> jobs) implements JsonBody {

    public CopyJobList {
        jobs = List.copyOf(jobs);
    }

    public static CopyJobList fromJson(byte[] body) {
        return new CopyJobList(
                WireJson.object(body).arrayOrEmpty("jobs").toObjects(CopyStatus::read));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject().objects("jobs", jobs).endObject();
    }
}
