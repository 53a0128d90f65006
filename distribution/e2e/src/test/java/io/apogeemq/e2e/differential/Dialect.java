package io.apogeemq.e2e.differential;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.Map;
import java.util.Random;

/** How the remoting clients differ in what they send. The shapes of Go and C++ are imitated. */
enum Dialect {
    JAVA_5("JAVA", 515),
    JAVA_4("JAVA", 409),
    GO("GO", 317),
    CPP("CPP", 313);

    private static final List<String> SEND_FIELDS =
            List.of(
                    "producerGroup",
                    "topic",
                    "defaultTopic",
                    "defaultTopicQueueNums",
                    "queueId",
                    "sysFlag",
                    "bornTimestamp",
                    "flag",
                    "properties",
                    "reconsumeTimes",
                    "unitMode",
                    "maxReconsumeTimes",
                    "batch");

    final String language;
    final int version;

    Dialect(String language, int version) {
        this.language = language;
        this.version = version;
    }

    static Dialect any(Random random) {
        return values()[random.nextInt(values().length)];
    }

    int sendCode(boolean isBatch) {
        return switch (this) {
            case JAVA_5, JAVA_4 -> isBatch ? 320 : 310;
            case GO -> isBatch ? 320 : 10;
            case CPP -> 10;
        };
    }

    /** Requests other than 10 and 324 name the fields by letters. */
    static String sendField(int code, String name) {
        return code == 10 || code == 324
                ? name
                : Character.toString('a' + SEND_FIELDS.indexOf(name));
    }

    String properties(Map<String, String> properties) {
        String text =
                properties.entrySet().stream()
                        .map(it -> it.getKey() + '\1' + it.getValue())
                        .collect(joining("\2"));
        return this == JAVA_4 || text.isEmpty() ? text : text + '\2';
    }

    /** The heartbeat of a push consumer that takes all messages of a topic. */
    String heartbeat(String clientId, String group, String topic, boolean isBroadcasting) {
        String enums =
                this == CPP
                        ? "'consumeType':1,'consumeFromWhere':4,'messageModel':"
                                + (isBroadcasting ? 0 : 1)
                        : "'consumeType':'CONSUME_PASSIVELY',"
                                + "'consumeFromWhere':'CONSUME_FROM_FIRST_OFFSET','messageModel':"
                                + (isBroadcasting ? "'BROADCASTING'" : "'CLUSTERING'");
        String filter =
                switch (this) {
                    case JAVA_5, JAVA_4 ->
                            "'subVersion':1,'tagsSet':[],'codeSet':[],'expressionType':'TAG'";
                    case GO -> "'subVersion':1,'tagsSet':[],'codeSet':[],'expressionType':''";
                    case CPP -> "'subVersion':'1'";
                };
        return ("{'clientID':'%s','producerDataSet':[],'consumerDataSet':[{'groupName':'%s',%s,"
                        + "'subscriptionDataSet':[{'topic':'%s','subString':'*',%s}]}]}%s")
                .formatted(clientId, group, enums, topic, filter, this == CPP ? "\n" : "");
    }
}
