package io.apogeemq.admin.operations.salvage;

import io.apogeemq.admin.operations.JobContext;
import io.apogeemq.admin.operations.salvage.Members.Member;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.error.ShellQuoting;
import io.apogeemq.remoting.code.Reason;
import io.apogeemq.remoting.protocol.salvage.LossRangeHeader;
import io.apogeemq.remoting.protocol.salvage.SalvageList.Part;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Salvages one replica set. Each turn asks the members anew and takes the next step, so a failover only costs a turn.
 *
 * <pre>
 * the records are     their copies are     then
 *   anywhere            not confirmed        copy them
 *   a tail in the log   confirmed            the member moves it to truncated/, and follows
 *   elsewhere           confirmed            the loss ends
 * </pre>
 *
 * A master may need that very member to confirm anything. Then the member follows first, and its loss stays reported.
 *
 * <p>Threads: confined to the main thread.
 */
public final class SetSalvage {
    /** How long a set may make no progress. An election takes less. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final Duration PAUSE = Duration.ofMillis(200);

    /** A tail has no folder here, so it stays the same when it is truncated. */
    private record Id(String member, long loss, String folder) {}

    private final JobContext call;
    private final Members members;
    private final String brokerName;
    private final boolean isDryRun;
    private final Map<Id, Counts> counts = new LinkedHashMap<>();
    private final Map<Id, PartCopy> finished = new HashMap<>();
    private final Set<String> notes = new HashSet<>();
    private boolean hasProgressed = true;

    // of the current turn
    private final List<String> awaited = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();

    public SetSalvage(JobContext call, Members members, String brokerName) {
        this.call = call;
        this.members = members;
        this.brokerName = brokerName;
        this.isDryRun = call.has("dryRun");
    }

    /** Returns what is left undone. */
    public List<String> run() {
        long stalledNanos = 0;
        while (true) {
            awaited.clear();
            problems.clear();
            attempt(this::turn);
            long now = call.clock().nanoTime();
            stalledNanos = hasProgressed ? now : stalledNanos;
            hasProgressed = false;
            if (awaited.isEmpty() || now - stalledNanos > PATIENCE.toNanos()) {
                problems.addAll(awaited);
                return problems;
            }
            call.pause(PAUSE.toNanos());
        }
    }

    public Collection<Counts> counts() {
        return counts.values();
    }

    private void attempt(Runnable step) {
        try {
            step.run();
        } catch (MqException e) {
            Members.requireAllowed(e);
            awaited.add(e.getMessage());
        }
    }

    private void turn() {
        Members.Survey set = members.of(brokerName);
        awaited.addAll(set.silent());
        if (set.master().isEmpty()) {
            awaited.add("it needs exactly one master that takes messages, see 'mqadmin doctor'");
            return;
        }
        for (Member member : set.members()) {
            for (Part part : member.has().parts()) {
                if (isWanted(set, member, part)) {
                    attempt(() -> advance(set, member, part));
                }
            }
            // One that has not compared its log yet may have a tail, too.
            boolean isExplained = member.has().parts().stream().anyMatch(SetSalvage::blocks);
            if (!member.has().refusal().isEmpty() && !isExplained) {
                (isDryRun ? problems : awaited)
                        .add(
                                "'"
                                        + member.address()
                                        + "' does not follow: "
                                        + member.has().refusal());
            }
        }
    }

    private static boolean blocks(Part part) {
        return part.isTail() && part.folder().isEmpty();
    }

    private boolean isWanted(Members.Survey set, Member member, Part part) {
        boolean isBehindRestore =
                part.isTail()
                        && set.members().stream()
                                .anyMatch(it -> it.has().restoredUntil() == part.sharedEnd());
        if (!(part.isAcknowledged() || isBehindRestore) || call.has("includeDiscarded")) {
            return true;
        }
        String text =
                "loss %d of '%s' is left out, because %s. --includeDiscarded copies its messages"
                        .formatted(
                                part.loss(),
                                member.address(),
                                part.isAcknowledged()
                                        ? "it was acknowledged"
                                        : "a restore with --until has discarded it");
        if (!part.isAcknowledged()) {
            problems.add(
                    text
                            + ", and 'mqadmin acknowledgeLoss -b "
                            + ShellQuoting.nested(member.address())
                            + "' ends the report");
        } else if (blocks(part)) {
            problems.add(text + ". That member does not follow: " + member.has().refusal());
        } else if (notes.add(text)) {
            call.warn(brokerName + ": " + text);
        }
        return false;
    }

    private void advance(Members.Survey set, Member member, Part part) {
        Member master = set.master().orElseThrow();
        var id = new Id(member.address(), part.loss(), part.isTail() ? "" : part.folder());
        var range = new LossRangeHeader(part.loss(), part.folder(), part.from(), part.to());
        if (!finished.containsKey(id)) {
            Counts of = counts.computeIfAbsent(id, any -> new Counts(member.node()));
            var copy = new PartCopy(call, members, member, part, of, this::progress);
            try {
                copy.to(master.address());
            } catch (MqException e) {
                if (blocks(part) && e.getMessage().contains(Reason.TOO_FEW_REPLICAS.text())) {
                    truncate(member, range, master);
                }
                throw e;
            }
            finished.put(id, copy);
            progress();
            of.text(isDryRun).lines().forEach(call::line);
        }
        PartCopy copy = finished.get(id);
        copy.leftBehind().forEach(it -> problems.add("'" + member.address() + "' " + it));
        if (isDryRun || copy.hasRefusals()) {
            return;
        }
        if (blocks(part)) {
            truncate(member, range, master);
            awaited.add(
                    "'" + member.address() + "' does not follow yet: " + member.has().refusal());
        } else if (copy.leftBehind().isEmpty() && set.silent().isEmpty()) {
            end(set, member, range, part.isTail());
            awaited.add("'" + member.address() + "' still reports loss " + part.loss());
        } else if (!part.isTail() && !part.isWhole() && part.from() < part.to()) {
            call.admin().salvage().end(member.address(), range); // so doctor asks for the next step
        }
    }

    private void progress() {
        hasProgressed = true;
    }

    private void truncate(Member member, LossRangeHeader tail, Member master) {
        if (member.has().isStandby()) { // its slaves follow suit, and then report their tails
            call.admin()
                    .sites()
                    .rejoin(member.address(), call.admin().sites().status(master.address()));
        } else {
            call.admin().salvage().truncate(member.address(), tail);
        }
    }

    /** The others first: a repeated run finds the range only while its own loss lasts. */
    private void end(Members.Survey set, Member holder, LossRangeHeader range, boolean isTail) {
        var forOthers = new LossRangeHeader(0, "", range.from(), range.to());
        for (Member other : set.members()) {
            if (isTail && !other.equals(holder)) {
                call.admin().salvage().end(other.address(), forOthers);
            }
        }
        call.admin().salvage().end(holder.address(), range);
        members.ended(holder);
    }
}
