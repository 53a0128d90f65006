package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.BrokerFacts;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.inspect.BrokerInspection;
import io.apogeemq.remoting.protocol.transaction.OpenTransaction;
import io.apogeemq.remoting.protocol.transaction.OpenTransactionList;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Transactions that their producers leave open, and those that a broker has given up for that. */
final class OldTransactions implements Check {
    private static final long OLD_MILLIS = Duration.ofMinutes(5).toMillis();
    private static final int MANY_CHECKS = 5;

    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        for (BrokerFacts master : cluster.masters()) {
            master.transactions()
                    .flatMap(it -> it.neededFor(Kind.OLD_TRANSACTIONS, findings))
                    .ifPresent(list -> open(master, list, findings));
            master.inspection().neededFor(Kind.OLD_TRANSACTIONS, findings).stream()
                    .flatMap(it -> it.givenUp().stream())
                    .filter(it -> it.topic().equals(TopicName.TRANSACTION_CHECK_EXHAUSTED))
                    .forEach(it -> findings.add(givenUp(master, it)));
        }
    }

    private static void open(BrokerFacts master, OpenTransactionList list, Findings findings) {
        Map<String, List<OpenTransaction>> byProducer =
                list.transactions().stream()
                        .filter(it -> it.ageMillis() >= OLD_MILLIS || it.checks() >= MANY_CHECKS)
                        .collect(
                                Collectors.groupingBy(
                                        OpenTransaction::producerGroup,
                                        LinkedHashMap::new,
                                        Collectors.toList()));
        byProducer.forEach(
                (producerGroup, old) -> {
                    OpenTransaction oldest = old.get(0);
                    findings.add(
                            Finding.of(
                                            Kind.OLD_TRANSACTIONS,
                                            Severity.WARNING,
                                            master.about().inTopic(oldest.topic()))
                                    .variant(oldest.checks() == 0 ? "unasked" : "")
                                    .text("producerGroup", producerGroup)
                                    .count("count", old.size())
                                    .text("msgId", oldest.msgId())
                                    .millis("ageMillis", oldest.ageMillis())
                                    .count("checks", oldest.checks())
                                    .command("transactionList", "-b", master.node().address()));
                });
    }

    private static Finding.Builder givenUp(BrokerFacts master, BrokerInspection.Arrivals arrivals) {
        return Finding.of(
                        Kind.OLD_TRANSACTIONS,
                        GrowingDeadLetters.severity(arrivals),
                        master.about())
                .variant("given-up")
                .count("inHour", arrivals.inHour())
                .command("consumeMessage", "-t", arrivals.topic());
    }
}
