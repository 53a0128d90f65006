package io.apogeemq.console.change;

import io.apogeemq.admin.operations.Change;
import io.apogeemq.admin.operations.user.UserEdit;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.ServerUnreachableException;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.error.MqException;
import io.apogeemq.console.frame.Call;
import io.apogeemq.console.frame.Problem;
import io.apogeemq.console.roster.Lineup;
import io.apogeemq.http.HttpError;
import io.apogeemq.remoting.code.Remarks;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;

/** Makes a change on several masters, and says exactly where it was made. */
public final class Changes {
    private Changes() {}

    /**
     * Goes on after a broker has failed.
     *
     * @param step takes an address, and returns a warning, usually empty
     * @throws HttpError unless all that were asked have made the change
     */
    public static Outcome make(Call call, Change change, UnaryOperator<String> step) {
        List<String> warnings = new ArrayList<>();
        for (var remark : change.ask(step).entrySet()) {
            if (!List.of("", UserEdit.NO_WARNING).contains(remark.getValue())) {
                warnings.add(change.nameOf(remark.getKey()) + ": " + remark.getValue());
            }
        }
        return new Outcome(requireAll(call, change).brokers(), change.missed(), warnings);
    }

    /** Fails with the names of the brokers that have made the change, and the reasons of the others. */
    public static Outcome requireAll(Call call, Change change) {
        if (change.addresses().isEmpty()) {
            String why = String.join("; ", change.missed());
            throw new HttpError(503, why.isEmpty() ? call.ui().t("topic.noMaster") : why);
        }
        List<String> done = change.done().stream().map(change::nameOf).toList();
        if (change.failures().isEmpty()) {
            return new Outcome(done, change.missed(), List.of());
        }
        int status = 502;
        Map<String, List<String>> failed = new LinkedHashMap<>(); // by sentence, without the names
        for (String address : change.addresses()) {
            MqException failure = change.failures().get(address);
            if (failure != null) {
                status = done.isEmpty() && failed.isEmpty() ? status(failure) : status;
                failed.computeIfAbsent(reason(call, failure), it -> new ArrayList<>())
                        .add(change.nameOf(address));
            }
        }
        StringJoiner text = new StringJoiner(" ");
        if (!done.isEmpty()) {
            text.add(call.ui().t("change.doneOn", String.join(", ", done)));
        }
        failed.forEach(
                (reason, names) ->
                        text.add(call.ui().t("change.failedOn", String.join(", ", names), reason)));
        if (!change.missed().isEmpty()) {
            text.add(call.ui().t("change.missed", String.join("; ", change.missed())));
        }
        throw new HttpError(status, text.toString());
    }

    /** The brokers of the named cluster, or of the only one. */
    public static Lineup inCluster(Call call, Lineup all, String cluster) {
        List<String> clusters = clusters(all);
        if (cluster.isEmpty() ? clusters.size() > 1 : !clusters.contains(cluster)) {
            throw new HttpError(
                    400, call.ui().t("topic.whichCluster", String.join(", ", clusters)));
        }
        return all.where(it -> cluster.isEmpty() || it.cluster().equals(cluster));
    }

    /** The names of the clusters of these brokers. */
    public static List<String> clusters(Lineup brokers) {
        return brokers.brokers().stream().map(BrokerNode::cluster).distinct().toList();
    }

    /** A broker that does not answer may have made the change. */
    private static String reason(Call call, MqException failure) {
        if (failure instanceof BrokerRefusedException refused && !refused.remark().isEmpty()) {
            return refused.remark();
        }
        return failure instanceof ServerUnreachableException
                ? call.ui().t("change.unknown", failure.getMessage())
                : failure.getMessage();
    }

    private static int status(MqException failure) {
        boolean isWrongAttribute =
                failure instanceof BrokerRefusedException refused
                        && Remarks.isWrongAttribute(refused.remark());
        return isWrongAttribute ? 400 : Problem.status(failure);
    }
}
