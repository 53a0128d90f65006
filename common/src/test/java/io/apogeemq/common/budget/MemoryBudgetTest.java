package io.apogeemq.common.budget;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.TestSeed;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
    private static final int KIB = 1024;
    private static final long MIB = 1 << 20;

    private final MemoryBudget budget = new MemoryBudget(256 * MIB, 256 * MIB);

    private static long fill(Account account, Holding holding) {
        long taken = 0;
        while (account.tryTake(holding, KIB)) {
            taken += KIB;
        }
        return taken;
    }

    @Test
    void aConnectionGetsHalfAndAUserThreeQuarters() {
        Account user = budget.ofUser("a");

        assertEquals(32 * MIB, fill(user.newConnection(), Holding.CLIENTS));
        for (int i = 0; i < 20; i++) {
            fill(user.newConnection(), Holding.CLIENTS);
        }

        assertEquals(48 * MIB, user.bytes(Holding.CLIENTS), 2 * KIB);
        assertEquals(8 * MIB, fill(budget.ofUser("b").newConnection(), Holding.CLIENTS), 2 * KIB);
    }

    @Test
    void whatOutlastsAConnectionIsChargedToItsUser() {
        Account connection = budget.ofUser("a").newConnection();

        assertEquals(24 * MIB, fill(connection, Holding.LOCKS));

        assertEquals(0, connection.bytes(Holding.LOCKS));
        assertSame(connection.user(), connection.chargeAnyway(Holding.LOCKS, 1).payer());
        assertEquals(0, fill(budget.ofUser("a").newConnection(), Holding.LOCKS));
    }

    @Test
    void aUserWhoFillsEveryKindLeavesRoomInEach() {
        List<Holding> pooled = Stream.of(Holding.values()).filter(Holding::isPooled).toList();
        Account hog = budget.ofUser("a");

        long taken = pooled.stream().mapToLong(it -> fill(hog, it)).sum();

        long unpooled = pooled.stream().mapToLong(budget::unpooledBytes).sum();
        assertEquals(96 * MIB + unpooled * 3 / 4, taken, 8 * KIB);
        pooled.forEach(it -> assertNull(budget.ofUser("b").refusalOrNull(it, MIB)));
    }

    @Test
    void aConnectionGetsAgainWhatItHadAlthoughNewcomersHaveTakenIt() {
        Account user = budget.ofUser("a");
        Account working = user.newConnection();
        working.charge(Holding.WAITING_PULLS, MIB).release();

        fill(user, Holding.WAITING_PULLS);
        fill(budget.ofUser("b"), Holding.CLIENTS);

        assertEquals(0, fill(user.newConnection(), Holding.WAITING_PULLS));
        assertEquals(MIB, fill(working, Holding.WAITING_PULLS));
    }

    @Test
    void aUserWhoTakesAgainAllThatItEverHadStillLeavesRoom() {
        Account hog = budget.ofUser("a");
        List<Account> connections = Stream.generate(hog::newConnection).limit(5).toList();
        List<Holding> kinds = List.of(Holding.WAITING_PULLS, Holding.CLIENTS, Holding.LOCKS);
        connections.forEach(it -> kinds.forEach(kind -> it.giveBack(kind, fill(it, kind))));

        connections.forEach(it -> kinds.forEach(kind -> fill(it, kind)));

        kinds.forEach(kind -> assertNull(budget.ofUser("b").refusalOrNull(kind, 4 * MIB)));
    }

    @Test
    void aRefusalNamesTheLimitAndItsOwnerAndIsCounted() {
        Account user = budget.ofUser("a");
        fill(user, Holding.LOCKS);

        MqException refused =
                assertThrows(MqException.class, () -> user.charge(Holding.LOCKS, KIB));

        assertEquals(ErrorCategory.BUSY, refused.category());
        assertTrue(
                refused.getMessage()
                        .contains("user 'a' has used up its share of the memory for queue locks"));
        assertEquals(
                2,
                budget.refusals().get(new Refusal(Holding.LOCKS, Limit.USER, false, "user 'a'")));
    }

    @Test
    void oneFrameOfAnySizeIsAdmitted() {
        Account connection = budget.ofUser("a").newConnection();

        assertTrue(connection.tryTake(Holding.FRAMES, 200 * MIB));
        assertFalse(connection.tryTake(Holding.FRAMES, 1));
    }

    @Test
    void randomChargesNeverPassALimitWithItsReserveAndAreAllReleased() {
        long seed = TestSeed.get();
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        List<Holding> pooled = Stream.of(Holding.values()).filter(Holding::isPooled).toList();
        List<Account> accounts = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            accounts.add(budget.ofUser("u" + random.nextInt(6)).newConnection());
        }
        List<Charge> charges = new ArrayList<>();
        for (int step = 0; step < 20_000; step++) {
            Account account = accounts.get(random.nextInt(accounts.size()));
            Holding holding = pooled.get(random.nextInt(pooled.size()));
            long bytes = 1L << random.nextInt(24);
            if (!charges.isEmpty() && random.nextInt(4) == 0) {
                charges.remove(random.nextInt(charges.size())).release();
            } else if (account.hasRoom(holding, bytes)) {
                charges.add(account.charge(holding, bytes));
            }
            assertTrue(
                    budget.all().bytes(holding) <= budget.limit(holding) * 17 / 16, "seed " + seed);
            assertTrue(
                    pooled.stream().mapToLong(budget.all()::bytes).sum()
                            <= (128 + 8 + 30) * MIB, // with the reserve and the room for work
                    "seed " + seed);
        }
        assertFalse(budget.refusals().isEmpty(), "seed " + seed);

        charges.forEach(Charge::release);

        assertEquals(0, pooled.stream().mapToLong(budget.all()::bytes).sum(), "seed " + seed);
    }

    @Test
    void theServerPaysForRowsWithoutAPayerUpToTheLimitOfTheirKind() {
        Ledger<String> ledger = new Ledger<>(Holding.TOPICS);
        Account user = budget.ofUser("a");
        ledger.charge("kept", user, KIB, true);
        ledger.charge("gone", user, KIB, true);

        ledger.forget("gone"::equals);
        ledger.settle(budget, 5 * KIB);

        assertEquals(KIB, user.bytes(Holding.TOPICS));
        assertEquals(4 * KIB, budget.own().bytes(Holding.TOPICS));

        ledger.settle(budget, 1024 * MIB);

        assertEquals(budget.limit(Holding.TOPICS), budget.all().bytes(Holding.TOPICS));
        assertThrows(MqException.class, () -> ledger.charge("new", user, KIB, true));
        ledger.charge("stored", user, KIB, false);
        ledger.close();
        assertEquals(0, budget.all().bytes(Holding.TOPICS));
    }
}
