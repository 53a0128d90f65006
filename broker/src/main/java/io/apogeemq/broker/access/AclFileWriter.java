package io.apogeemq.broker.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.StreamDataWriter;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/** Writes an ACL file. Every text is quoted, so that RocketMQ reads a secret like {@code 0123456} the same way. */
final class AclFileWriter {
    private static final class Output extends StringWriter implements StreamDataWriter {}

    private AclFileWriter() {}

    static byte[] write(AclFile file) {
        Node version =
                mapping(
                        List.of(
                                plain("counter", Tag.INT, file.version().counter()),
                                plain("timestamp", Tag.INT, file.version().timestamp())));
        Node root =
                mapping(
                        List.of(
                                texts(
                                        "globalWhiteRemoteAddresses",
                                        file.whiteAddresses().patterns()),
                                list(
                                        "accounts",
                                        file.accounts().stream()
                                                .map(AclFileWriter::account)
                                                .toList()),
                                list("dataVersion", List.of(version))));
        Output out = new Output();
        new Dump(DumpSettings.builder().setSplitLines(false).build()).dumpNode(root, out);
        return out.toString().getBytes(UTF_8);
    }

    private static Node account(Account account) {
        List<NodeTuple> members = new ArrayList<>();
        members.add(member("accessKey", text(account.name())));
        members.add(member("secretKey", text(account.secret().reveal())));
        members.add(member("whiteRemoteAddress", text(account.whiteAddresses().toString())));
        members.add(plain("admin", Tag.BOOL, account.isAdmin()));
        members.add(member("defaultTopicPerm", text(account.topics().byDefault().toString())));
        members.add(member("defaultGroupPerm", text(account.groups().byDefault().toString())));
        members.add(texts("topicPerms", Perm.texts(account.topics().byName())));
        members.add(texts("groupPerms", Perm.texts(account.groups().byName())));
        return mapping(members);
    }

    private static NodeTuple texts(String key, List<String> values) {
        return list(key, values.stream().map(AclFileWriter::text).toList());
    }

    private static NodeTuple list(String key, List<Node> elements) {
        return member(key, new SequenceNode(Tag.SEQ, elements, FlowStyle.BLOCK));
    }

    private static NodeTuple plain(String key, Tag tag, Object value) {
        return member(key, new ScalarNode(tag, value.toString(), ScalarStyle.PLAIN));
    }

    private static NodeTuple member(String key, Node value) {
        return new NodeTuple(new ScalarNode(Tag.STR, key, ScalarStyle.PLAIN), value);
    }

    private static Node text(String value) {
        return new ScalarNode(Tag.STR, value, ScalarStyle.DOUBLE_QUOTED);
    }

    private static Node mapping(List<NodeTuple> members) {
        return new MappingNode(Tag.MAP, members, FlowStyle.BLOCK);
    }
}
