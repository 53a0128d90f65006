package io.apogeemq.grpc.call;

import io.apogeemq.grpc.cluster.Target;
import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.remoting.protocol.pop.Receipt;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What the last receives of a push consumer have sent, until it receives there again. An answer that
 * crosses the client's deadline is lost, although it was sent whole. The SDK then repeats the attempt id.
 *
 * <p>Threads: confined to the io thread of the client.
 */
public final class LastAnswers {
    private static final int BYTES_OF_A_PART = 512;

    /** A push consumer has one receive open for each of these. */
    public record Source(String group, String topic, String brokerName) {}

    /** What a master has leased to one attempt. */
    public record Answer(String attemptId, Target master, List<Receipt> receipts) {
        private long bytes() {
            return BYTES_OF_A_PART * (1L + receipts.size());
        }
    }

    private final Charge charge;
    private final Map<Source, Answer> answers = new HashMap<>();

    LastAnswers(Charge charge) {
        this.charge = charge;
    }

    public void put(Source source, Answer answer) {
        remove(source);
        try {
            charge.add(answer.bytes());
            answers.put(source, answer);
        } catch (Refusal noMemory) {
            // Answers are rarely lost, so the delivery must go on without this.
        }
    }

    public Optional<Answer> remove(Source source) {
        Optional<Answer> last = Optional.ofNullable(answers.remove(source));
        last.ifPresent(it -> charge.remove(it.bytes()));
        return last;
    }
}
