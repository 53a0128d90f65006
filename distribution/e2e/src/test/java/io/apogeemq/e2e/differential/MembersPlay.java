package io.apogeemq.e2e.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.e2e.differential.Wire.Answer;
import io.apogeemq.remoting.code.RequestCode;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** The play's own connection is a member of groups whose other member subscribes to something else. */
final class MembersPlay extends Play {

    private final String topic = topic("topic", 1);

    MembersPlay(Stage stage) {
        super(stage);
    }

    @Override
    void play() throws IOException {
        dialect = Dialect.JAVA_5;
        List.of("paid", "refunded", "paid")
                .forEach(tag -> new Send(topic, 0, tag).with("TAGS", tag).store());
        try (Wire other = new Wire(stage.broker())) {
            String pushing = pair("pushing", other, topic, true);
            seen.see(
                    "pull of a member with an older filter",
                    bodies(pull(pushing, topic, 0, 0, "sysFlag", 0)));

            String pulling = pair("pulling", other, topic, false);
            seen.see(
                    "pull past what another member wants",
                    bodies(pull(pulling, topic, 0, 0, "subscription", "paid")));

            String split = pair("split", other, topic("other", 1), true);
            Answer members = call(RequestCode.GET_CONSUMER_LIST_BY_GROUP, "consumerGroup", split);
            seen.see(
                    "members with a topic each",
                    members.json().arrayOrEmpty("consumerIdList").toStrings().size());
        }
    }

    private String pair(String part, Wire other, String itsTopic, boolean readsRetries) {
        String group = group(part, "");
        String retries = readsRetries ? "," + subscription("%RETRY%" + group, "*", 1) : "";
        join(wire, "old", group, subscription(topic, "paid", 1) + retries);
        join(other, "new", group, subscription(itsTopic, "*", 2) + retries);
        return group;
    }

    private static String subscription(String topic, String tag, int version) {
        return "{'topic':'%s','subString':'%s','subVersion':%d,'expressionType':'TAG','codeSet':[%s]}"
                .formatted(topic, tag, version, tag.equals("*") ? "" : tag.hashCode());
    }

    private void join(Wire member, String id, String group, String subscriptions) {
        String json =
                """
                {'clientID':'%s','consumerDataSet':[{'groupName':'%s','consumeType':'CONSUME_PASSIVELY',
                'messageModel':'CLUSTERING','consumeFromWhere':'CONSUME_FROM_FIRST_OFFSET','subscriptionDataSet':[%s]}]}"""
                        .formatted(id, group, subscriptions);
        require(
                member.call(
                        dialect,
                        RequestCode.HEART_BEAT,
                        Map.of(),
                        json.replace('\'', '"').getBytes(UTF_8)));
    }

    private static String bodies(Answer pulled) {
        return String.join(" ", require(pulled).messages().stream().map(Play::body).toList());
    }
}
