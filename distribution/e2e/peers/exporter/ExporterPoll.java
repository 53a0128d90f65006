import java.util.List;
import java.util.Map;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;

/**
 * Asks a broker, with Apache's admin library, what rocketmq-exporter asks each minute, and reads the
 * answers as numbers. Prints {@code name value} for each. Arguments: name servers, broker, topic, group.
 */
public final class ExporterPoll {
    private static final List<String> WHOLE =
            List.of(
                    "putMessageEntireTimeMax",
                    "getMessageEntireTimeMax",
                    "remainTransientStoreBufferNumbs",
                    "msgPutTotalTodayNow",
                    "msgGetTotalTodayNow",
                    "msgPutTotalTodayMorning",
                    "msgGetTotalTodayMorning",
                    "msgPutTotalYesterdayMorning",
                    "msgGetTotalYesterdayMorning",
                    "commitLogMinOffset",
                    "commitLogMaxOffset",
                    "dispatchBehindBytes",
                    "dispatchMaxBuffer",
                    "earliestMessageTimeStamp",
                    "putMessageSizeTotal",
                    "putMessageTimesTotal",
                    "bootTimestamp",
                    "brokerVersion",
                    "pageCacheLockTimeMills",
                    "startAcceptSendRequestTimeStamp");
    private static final List<String> DECIMAL =
            List.of(
                    "putLatency99",
                    "putLatency999",
                    "putMessageAverageSize",
                    "commitLogDiskRatio",
                    "consumeQueueDiskRatio");
    private static final List<String> RATES =
            List.of("putTps", "getFoundTps", "getMissTps", "getTotalTps", "getTransferedTps");

    public static void main(String[] arguments) throws Exception {
        DefaultMQAdminExt admin = new DefaultMQAdminExt(30_000);
        admin.setNamesrvAddr(arguments[0]);
        admin.start();
        try {
            status(admin.fetchBrokerRuntimeStats(arguments[1]).getTable());
            traffic(admin, arguments[1], arguments[2], arguments[3]);
        } finally {
            admin.shutdown();
        }
        System.out.println("done");
    }

    private static void status(Map<String, String> rows) {
        WHOLE.forEach(name -> print(name, Long.parseLong(rows.get(name))));
        DECIMAL.forEach(name -> print(name, Double.parseDouble(rows.get(name))));
        RATES.forEach(
                name -> print(name + "600", Double.parseDouble(rows.get(name).split(" ")[2])));
        for (String pool : List.of("send", "pull", "query")) {
            for (String figure : List.of("Size", "Capacity", "HeadWaitTimeMills")) {
                String name = pool + "ThreadPoolQueue" + figure;
                print(name, Long.parseLong(rows.get(name)));
            }
        }
        for (String range : rows.get("putMessageDistributeTime").split(" ")) {
            print("pmdt" + range.split(":")[0], Integer.parseInt(range.split(":")[1]));
        }
        String[] capacity = rows.get("commitLogDirCapacity").split(" ");
        print("capacityTotal", Double.parseDouble(capacity[2]));
        print("capacityFree", Double.parseDouble(capacity[6]));
        print("toFlush", Double.parseDouble(rows.get("remainHowManyDataToFlush").split(" ")[0]));
    }

    private static void traffic(DefaultMQAdminExt admin, String broker, String topic, String group)
            throws Exception {
        String cluster = admin.getBrokerConfig(broker).getProperty("brokerClusterName");
        String pair = topic + "@" + group;
        Map<String, String> keys =
                Map.of(
                        "TOPIC_PUT_NUMS",
                        topic,
                        "TOPIC_PUT_SIZE",
                        topic,
                        "GROUP_GET_NUMS",
                        pair,
                        "GROUP_GET_SIZE",
                        pair,
                        "SNDBCK_PUT_NUMS",
                        pair,
                        "BROKER_PUT_NUMS",
                        cluster,
                        "BROKER_GET_NUMS",
                        cluster);
        for (var key : keys.entrySet()) {
            var data = admin.viewBrokerStatsData(broker, key.getKey(), key.getValue());
            print(key.getKey(), data.getStatsHour().getSum());
        }
        print("diff", admin.examineConsumeStats(group, topic).computeTotalDiff());
        for (var member : admin.examineConsumerConnectionInfo(group).getConnectionSet()) {
            var info = admin.getConsumerRunningInfo(group, member.getClientId(), false);
            print("consumeFailedMsgs", info.getStatusTable().get(topic).getConsumeFailedMsgs());
        }
    }

    private static void print(String name, Number value) {
        System.out.println(name + " " + value);
    }
}
