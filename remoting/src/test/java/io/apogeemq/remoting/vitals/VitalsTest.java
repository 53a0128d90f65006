package io.apogeemq.remoting.vitals;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.common.concurrent.BoundedExecutor;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.remoting.code.Reason;
import io.apogeemq.remoting.code.Remarks;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.inspect.Refused;
import io.apogeemq.remoting.protocol.inspect.Refused.Stake;
import io.apogeemq.remoting.protocol.inspect.Refused.Subject;
import io.apogeemq.remoting.protocol.inspect.Vitals;
import io.apogeemq.remoting.tls.TlsSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class VitalsTest {
    private final ManualClock clock = new ManualClock();
    private final RefusalCounts counts = new RefusalCounts(clock);

    @Test
    void whatAConsumerRepeatsAlarmsWithinAMinuteAndEndsWithinAnother() {
        var pull = Subject.of(Stake.PROGRESS, "PULL_MESSAGE", "SUBSCRIPTION_NOT_EXIST");
        List<Integer> alarmed = new ArrayList<>();
        for (int second = 0; second <= 120; second += 10) {
            for (int queue = 0; second <= 50 && queue < 16; queue++) {
                counts.count(pull, "client", "why");
            }
            if (counts.all().stream().anyMatch(it -> it.isAlarming(Refused.PATIENCE))) {
                alarmed.add(second);
            }
            clock.advance(Duration.ofSeconds(10));
        }

        assertEquals(List.of(40, 50, 60, 70, 80), alarmed);
        assertEquals(List.of(), counts.all());
    }

    @Test
    void theSendsThatARollingRestartOrADrainRefusesRaiseNoAlarm() {
        for (int second = 0; second < 300; second++) {
            if (second % 75 < 30) {
                refuseSendsOnAnOldRoute();
            }

            assertEquals(0, alarms(), "in second " + second);
            clock.advance(Duration.ofSeconds(1));
        }
    }

    @Test
    void theSameAlarmWithinAMinuteIfNoNewRouteEndsThem() {
        for (int second = 0; second < 45; second++) {
            refuseSendsOnAnOldRoute();
            clock.advance(Duration.ofSeconds(1));
        }

        assertEquals(4, alarms());
    }

    @Test
    void whatASickPeerCausesPutsNoMessagesAtStake() {
        String tooFew = Reason.TOO_FEW_REPLICAS.text();

        assertEquals(
                Optional.of(Stake.PROGRESS),
                Stakes.of(
                        RequestCode.SEND_MESSAGE,
                        ResponseCode.SYSTEM_ERROR,
                        tooFew,
                        "Orders",
                        "P"));
        assertEquals(
                Optional.empty(),
                Stakes.of(0, ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "", "", ""));
    }

    @Test
    void pullsOfATopicThatMovesAreOnlyANote() {
        assertEquals(
                Optional.of(Stake.NOTHING),
                Stakes.of(
                        RequestCode.PULL_MESSAGE,
                        ResponseCode.NO_PERMISSION,
                        "closed; " + Remarks.MOVING,
                        "Orders",
                        "G"));
    }

    @Test
    void slavesThatAskEarlyInSeveralFailoversRaiseNoAlarm() {
        refuseSlavesInThreeFailovers(ResponseCode.SYSTEM_ERROR, Remarks.SLAVE_TOO);
        refuseSlavesInThreeFailovers(
                Reason.CHANGING_ROLE.code(), Reason.CHANGING_ROLE.text() + "try again");

        assertEquals(0, alarms());
        assertTrue(counts.all().get(0).isNotable(Refused.PATIENCE));

        refuseSlavesInThreeFailovers(ResponseCode.SYSTEM_ERROR, "the logs differ");

        assertEquals(1, alarms());
    }

    private void refuseSlavesInThreeFailovers(int code, String remark) {
        Stake stake = Stakes.of(RequestCode.ATTACH_REPLICA, code, remark, "", "").orElseThrow();
        for (int failover = 0; failover < 3; failover++) {
            clock.advance(Duration.ofSeconds(25));
            counts.count(
                    Subject.of(stake, "ATTACH_REPLICA", ResponseCode.nameOf(code)), "mq2", remark);
        }
    }

    private void refuseSendsOnAnOldRoute() {
        for (int code :
                List.of(
                        ResponseCode.SERVICE_NOT_AVAILABLE,
                        ResponseCode.SLAVE_NOT_AVAILABLE,
                        ResponseCode.FLUSH_SLAVE_TIMEOUT,
                        ResponseCode.NO_PERMISSION)) {
            Stake stake =
                    Stakes.of(
                                    RequestCode.SEND_MESSAGE,
                                    code,
                                    "sending message is forbidden",
                                    "Orders",
                                    "P")
                            .orElseThrow();
            counts.count(
                    Subject.of(stake, "SEND_MESSAGE", ResponseCode.nameOf(code)), "client", "why");
        }
    }

    private long alarms() {
        return counts.all().stream().filter(it -> it.isAlarming(Refused.PATIENCE)).count();
    }

    @Test
    void endlessNamesAndCodesTakeBoundedMemoryAndPushOutNoSend() {
        var send =
                Subject.of(Stake.MESSAGES, "SEND_MESSAGE", "MESSAGE_ILLEGAL")
                        .naming("Orders", "", "");
        String endless = "x".repeat(1_000);
        for (int i = 0; i < 10_000; i++) {
            counts.count(
                    new Subject(Stake.NOTHING, "" + i, "why", i + endless, endless, ""),
                    endless,
                    endless);
        }
        counts.count(send, "client", "why");

        List<Refused> all = counts.all();
        assertEquals(send, all.get(0).subject());
        assertEquals(1 + RefusalCounts.MAX_ROWS, all.size());
        assertEquals(10_001, all.stream().mapToLong(Refused::count).sum());
        assertTrue(all.stream().allMatch(it -> it.toJson().length < 6 * RefusalCounts.MAX_CHARS));
    }

    @Test
    void aPoolIsReportedWhileItsTasksKeepThrowing() {
        var process = new ProcessWatch(clock, new MemoryBudget(1, 1), TlsSettings.DEFAULT);
        List<Integer> reported = new ArrayList<>();
        for (int second = 0; second <= 60; second += 5) {
            if (second <= 35) {
                try (var pool =
                        new BoundedExecutor(
                                "pool", 1, 1, e -> process.tasks().failedOnce("pool", e))) {
                    pool.execute(
                            () -> {
                                throw new IllegalStateException("broken");
                            });
                }
            }
            if (process.vitals(true, true, "", Optional.empty())
                    .failingTasks()
                    .containsKey("pool")) {
                reported.add(second);
            }
            clock.advance(Duration.ofSeconds(5));
        }

        assertEquals(List.of(30, 35, 40), reported);
    }

    @Test
    void aSilentGatewayIsMissedUntilAnotherStarts() {
        Vitals.Gateway silent = gateway(31_000, 0);

        assertTrue(silent.isMissingAmong(List.of(silent, gateway(0, 60_000))));
        assertFalse(silent.isMissingAmong(List.of(silent, gateway(0, 20_000))));
        assertFalse(gateway(29_000, 0).isMissingAmong(List.of()));
    }

    private static Vitals.Gateway gateway(long silentMillis, long uptimeMillis) {
        var files = Vitals.NextStart.failing(List.of());
        return new Vitals.Gateway(
                "host",
                8081,
                false,
                silentMillis,
                new Vitals("", uptimeMillis, true, true, "", Map.of(), files, List.of()));
    }
}
