package io.apogeemq.broker.pop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.pop.Leases.Grant;
import io.apogeemq.broker.pop.Leases.State;
import io.apogeemq.broker.state.Varints;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class LeasesTest {
    @Property(tries = 30, seed = "1")
    void behavesLikeASortedMapAndComesBackFromItsBytes(@ForAll long seed) {
        var random = new SplittableRandom(seed);
        var leases = new Leases();
        var model = new TreeMap<Long, Long>(); // offset to deadline
        long next = random.nextLong(1L << 40);
        for (int step = 0; step < 3000; step++) {
            if (random.nextInt(100) < (step / 500 % 2 == 0 ? 70 : 30)) {
                next += 1 + random.nextInt(3);
                long deadline = random.nextLong(1L << 41);
                leases.add(next, new Grant(step, deadline, Order.NONE, ""));
                model.put(next, deadline);
            } else if (random.nextInt(10) == 0) {
                List<Shelved> fetched =
                        random.longs(5, next - 500, next)
                                .distinct()
                                .sorted()
                                .filter(it -> !model.containsKey(it))
                                .mapToObj(it -> new Shelved(it, 0, it, 0, 0, State.OUT, false, 0))
                                .toList();
                leases.insert(Shelved.decode(Shelved.encode(fetched)));
                fetched.forEach(it -> model.put(it.offset(), it.deadline()));
            } else {
                Long offset = model.ceilingKey(next - random.nextInt(500));
                if (offset != null) {
                    leases.remove(leases.find(offset));
                    model.remove(offset);
                }
            }
            long probe = next - random.nextInt(600);
            int from = leases.firstFrom(probe);
            assertEquals(model.containsKey(probe), leases.find(probe) != Leases.NONE);
            assertEquals(
                    Optional.ofNullable(model.ceilingKey(probe)),
                    from == Leases.NONE ? Optional.empty() : Optional.of(leases.offset(from)));
        }
        var out = new Varints.Writer();
        leases.write(out, 0, Long.MAX_VALUE);
        var read = new Leases();
        read.read(new Varints.Reader(out.toBytes()), "");

        assertEquals(model, deadlines(leases));
        assertEquals(model, deadlines(read));
        assertEquals(model.size(), read.count(State.OUT));
    }

    /** As when the record between two others is lost. */
    @Example
    void anOutdatedPageIsNoticedAlthoughItHasAsManyLeases() {
        var pages = new LeasePages();
        var shelf = new Shelf(pages);
        var leases = new Leases();
        leases.noteChangesIn(pages);
        leases.addUnpopped(0);
        leases.addUnpopped(1);
        var outdated = pages.take(leases, shelf, true);
        leases.remove(leases.find(1));
        leases.addUnpopped(2);
        var current = pages.take(leases, shelf, true);

        byte[] row = LeaseRow.encode(new LeaseRow.Head(0, 3, true), leases, shelf, true);

        assertEquals(Optional.empty(), LeaseRow.decode(row, outdated, new Leases(), shelf));
        assertEquals(3, LeaseRow.decode(row, current, new Leases(), shelf).orElseThrow().next());
    }

    private static Map<Long, Long> deadlines(Leases leases) {
        Map<Long, Long> all = new TreeMap<>();
        for (int index = leases.first(); index != Leases.NONE; index = leases.after(index)) {
            all.put(leases.offset(index), leases.deadline(index));
        }
        return all;
    }
}
