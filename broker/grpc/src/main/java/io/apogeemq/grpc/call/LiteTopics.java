package io.apogeemq.grpc.call;

import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.remoting.protocol.lite.LiteSubscription;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The channels that a lite consumer has chosen through this gateway. Masters keep them only in memory, and SDKs repeat
 * them every 30 seconds; with this copy a new master has them at the next receive.
 *
 * <p>Threads: the client's io thread.
 */
public final class LiteTopics {
    private static final int BYTES_OF_A_NAME = 192;

    private final Charge charge;
    private final Set<String> names = new LinkedHashSet<>();
    private final Turns turns = new Turns();
    private boolean isComplete;

    LiteTopics(Charge charge) {
        this.charge = charge;
    }

    /** Keeps the client's changes in order. */
    public Turns turns() {
        return turns;
    }

    /** False until the client has sent its whole set. */
    public boolean isComplete() {
        return isComplete;
    }

    public Set<String> names() {
        return Collections.unmodifiableSet(names);
    }

    /** Follows a change that the masters have accepted. */
    public void apply(LiteSubscription change) {
        switch (change.action()) {
            case PARTIAL_ADD -> add(change.liteTopics());
            case PARTIAL_REMOVE -> change.liteTopics().forEach(this::remove);
            case COMPLETE_ADD -> {
                clear();
                isComplete = true;
                add(change.liteTopics());
            }
            case COMPLETE_REMOVE -> clear();
        }
    }

    private void add(Set<String> more) {
        try {
            charge.add(BYTES_OF_A_NAME * more.stream().filter(it -> !names.contains(it)).count());
            names.addAll(more);
        } catch (Refusal e) { // without room, a new master waits for the client's next set
            clear();
        }
    }

    public void remove(String name) {
        if (names.remove(name)) {
            charge.remove(BYTES_OF_A_NAME);
        }
    }

    private void clear() {
        charge.remove((long) BYTES_OF_A_NAME * names.size());
        names.clear();
        isComplete = false;
    }
}
