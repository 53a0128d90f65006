package io.apogeemq.broker.access;

import static io.apogeemq.common.access.Action.CREATE;
import static io.apogeemq.common.access.Action.GET;
import static io.apogeemq.common.access.Action.PUB;
import static io.apogeemq.common.access.Action.SUB;
import static io.apogeemq.common.access.Action.UPDATE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.access.AccessRules;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.AddressSet;
import io.apogeemq.common.access.IpAddress;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.protocol.DataVersion;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Chars;
import net.jqwik.api.constraints.NotBlank;
import net.jqwik.api.constraints.StringLength;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AclFileReaderTest {
    private static final Path PATH = Path.of("acl.yml");
    private static final long ROOM_BYTES = 1 << 20;
    private static final String SAMPLE =
            """
            globalWhiteRemoteAddresses:
              - 10.10.103.*
              - 192.168.0.{1,2}
            accounts:
              - accessKey: billing
                secretKey: 0770077007
                whiteRemoteAddress:
                admin: false
                defaultTopicPerm: SUB
                defaultGroupPerm: DENY
                topicPerms:
                  - secrets=DENY
                  - orders=PUB|SUB
                  - invoices=PUB
                groupPerms:
                  # its retry topic too
                  - billing=SUB
              - accessKey: operator
                secretKey: "hush: hush"
                whiteRemoteAddress: 192.168.1.*
                admin: true
            dataVersion:
              - {counter: 3, timestamp: 1700000000000}
            """;

    private final List<String> warnings = new ArrayList<>();

    @Test
    void anAccountMayDoWhatRocketMq4Allows() {
        AclFile file = read(SAMPLE);
        var rules =
                AccessRules.of(
                        file.accounts().stream().map(Account::toUser).toList(),
                        file.whiteAddresses());

        assertEquals(List.of(SUB, GET), allowed(rules, "billing", "Topic:other"));
        assertEquals(List.of(), allowed(rules, "billing", "Topic:secrets"));
        assertEquals(List.of(PUB, SUB, GET), allowed(rules, "billing", "Topic:orders"));
        assertEquals(List.of(PUB), allowed(rules, "billing", "Topic:invoices"));
        assertEquals(List.of(SUB, GET), allowed(rules, "billing", "Group:billing"));
        assertEquals(List.of(), allowed(rules, "billing", "Group:other"));
        assertEquals(List.of(GET), allowed(rules, "billing", "Cluster:c"));
        assertEquals(
                List.of(PUB, SUB, GET, CREATE, UPDATE),
                allowed(rules, "operator", "Topic:secrets"));
        assertEquals(Secret.of("0770077007"), file.accounts().get(0).secret());
        assertEquals(AddressSet.parse("10.10.103.*,192.168.0.{1,2}"), file.whiteAddresses());
        assertEquals(new DataVersion(0, 1700000000000L, 3), file.version());
        assertEquals(List.of(), warnings);
    }

    /** What is expected of Pub and Sub is what RocketMQ 4.9.8 answers. */
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    admin: true, defaultTopicPerm: DENY              ; Topic:B ; Pub Sub Get Create Update ; 0
                    admin: true, topicPerms: []                      ; Topic:B ; Pub Sub Get Create Update ; 0
                    admin: true, topicPerms: [A=PUB]                 ; Topic:A ; Pub Create Update         ; 1
                    admin: true, topicPerms: [A=PUB]                 ; Topic:B ; Create Update             ; 1
                    admin: true, topicPerms: [A=PUB]                 ; Group:G ; Create Update             ; 1
                    admin: true, topicPerms: [A=PUB]                 ; Cluster:c ; Get Create Update       ; 1
                    admin: true, groupPerms: [G=SUB]                 ; Topic:B ; Create Update             ; 1
                    admin: true, topicPerms: ["*=PUB|SUB"]           ; Topic:B ; Create Update             ; 2
                    defaultTopicPerm: SUB, topicPerms: [A=ALL]       ; Topic:A ; ''                        ; 1
                    defaultTopicPerm: hush                           ; Topic:A ; ''                        ; 1
                    topicPerms: ["*=PUB|SUB"]                        ; Topic:A ; ''                        ; 1
                    defaultTopicPerm: PUB, topicPerms: ["A*=DENY"]   ; Topic:A ; Pub                       ; 1
                    defaultTopicPerm: DENY                           ; Topic:RMQ_SYS_TRACE_TOPIC ; Pub     ; 0
                    topicPerms: [RMQ_SYS_TRACE_TOPIC=DENY]           ; Topic:RMQ_SYS_TRACE_TOPIC ; Pub     ; 0
                    topicPerms: [RMQ_SYS_TRACE_TOPIC=SUB]            ; Topic:RMQ_SYS_TRACE_TOPIC ; Pub Sub Get ; 0
                    """)
    void unusualAccountsMeanWhatTheyMeanToRocketMq4AlsoAfterARewrite(
            String keys, String resource, String actions, int warningCount) {
        AclFile file = read("accounts: [{accessKey: one, secretKey: first, " + keys + "}]");
        var rules = AccessRules.of(List.of(file.accounts().get(0).toUser()), AddressSet.NONE);

        assertEquals(
                "[" + actions + "]", allowed(rules, "one", resource).toString().replace(",", ""));
        assertEquals(warningCount, warnings.size(), warnings::toString);
        assertFalse(warnings.toString().contains("hush"));
        assertEquals(file, read(new String(AclFileWriter.write(file), UTF_8)));
    }

    @Test
    void readsAnEmojiAtTheEndOfTheParsersBuffer() {
        assertEquals(read(SAMPLE), read("#" + "x".repeat(1023) + "\ud83d\ude00\n" + SAMPLE));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a: \"\\UFFFFFFFF\"",
                "a: \"\\U7FFFFFFF\"",
                "a: \"\\u12",
                "a: \"\\x",
                "a: !<%ff> b",
                "a: !<> b",
                "a: |99999999999\n b"
            })
    void everyFailureOfTheParserNamesTheFile(String text) {
        assertTrue(problemOf(text).startsWith("acl.yml"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void readsWhatWindowsSaves(String encoding) {
        byte[] content =
                ("\ufeff" + SAMPLE.replace("\n", "\r\n")).getBytes(Charset.forName(encoding));

        assertEquals(
                read(SAMPLE),
                AclFileReader.read(PATH, content, ROOM_BYTES, warnings::add).orElseThrow());
    }

    @Test
    void takesAnotherEncodingOnlyInComments() {
        Charset gbk = Charset.forName("GBK");
        byte[] comment = ("# 账户\n" + SAMPLE).getBytes(gbk);
        byte[] value = SAMPLE.replace("hush: hush", "hush账户").getBytes(gbk);

        assertEquals(
                read(SAMPLE),
                AclFileReader.read(PATH, comment, ROOM_BYTES, warnings::add).orElseThrow());
        MqException e =
                assertThrows(
                        MqException.class,
                        () -> AclFileReader.read(PATH, value, ROOM_BYTES, warnings::add));
        assertEquals(
                "acl.yml:19: this value is not UTF-8 text; save the file as UTF-8", e.getMessage());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            textBlock =
                    """
                    `"hush: hush"`      ; *hush                ; 19 ; begins with *
                    `"hush: hush"`      ; !hush                ; 19 ; begins with !
                    `"hush: hush"`      ; hush: hush           ; 19 ; not valid YAML
                    `"hush: hush"`      ; [hush]               ; 19 ; one value
                    `"hush: hush"`      ; ``                   ; 18 ; needs an accessKey and a secretKey
                    orders=PUB|SUB      ; hush                 ; 13 ; whole name
                    192.168.1.*         ; hush.example.com     ; 20 ; not resolved
                    admin: true         ; admin: hush          ; 21 ; true or false
                    `    admin: true`   ; `\tadmin: true`      ; 21 ; has a tab
                    `accessKey: oper`   ; `accessKey:\u00a0 oper` ; 19 ; no-break space
                    accounts:           ; ````````             ; 4  ; remove the lines
                    topicPerms          ; topicPerm            ; 11 ; did you mean 'topicPerms'
                    - accessKey: oper   ; `  accessKey: oper`  ; 18 ; there twice
                    `    admin: true`   ; admin: true          ; 21 ; indent it
                    """)
    void anErrorNamesItsLineAndQuotesNothing(String good, String bad, int line, String advice) {
        String problem = problemOf(SAMPLE.replace(good, bad));

        assertTrue(
                problem.startsWith("acl.yml:" + line + ": ") && problem.contains(advice), problem);
        assertFalse(problem.contains("hush"), problem);
    }

    @Test
    void mergesSharedKeysAndWarnsOfWhatHasNoEffect() {
        AclFile file =
                read(
                        """
                        shared: &reader {defaultTopicPerm: SUB, admin: no, topicPerms: [a=DENY]}
                        accounts:
                          - {<<: *reader, accessKey: one, secretKey: first, defaultTopicPerm: PUB}
                          - {accessKey: one, secretKey: second}
                        """);

        assertEquals(
                "[Perms[byDefault=PUB, byName={a=DENY}]]",
                file.accounts().stream().map(Account::topics).toList().toString());
        assertEquals(
                List.of("acl.yml:1", "acl.yml:4"),
                warnings.stream().map(it -> it.substring(0, 9)).toList());
    }

    @Test
    void hasLimits() {
        assertTrue(problemOf("a: " + "[".repeat(100_000)).contains("nested deeper"));
        String many = "a: &a [" + "x,".repeat(1000) + "]\nb: [" + "*a,".repeat(500) + "]";
        assertTrue(problemOf(many).contains("aliases"));
        assertTrue(problemOf("accounts:\n---\naccounts:").startsWith("acl.yml:3: a second"));
        assertTrue(problemOf("#".repeat(YamlFile.MAX_BYTES + 1)).contains("larger than"));
        assertTrue(problemOf("&a {<<: *a}").startsWith("acl.yml:1"));
    }

    @Property(tries = 300)
    void whatIsWrittenIsReadBack(@ForAll @NotBlank @StringLength(max = 30) String secret) {
        Account old = read(SAMPLE).accounts().get(0);
        if (secret.isBlank()) {
            return;
        }
        AclFile file =
                read(SAMPLE)
                        .with(
                                new Account(
                                        "null",
                                        Secret.of(secret),
                                        AddressSet.ALL,
                                        false,
                                        old.topics(),
                                        old.groups()));

        assertEquals(file, read(new String(AclFileWriter.write(file), UTF_8)));
    }

    @Property(tries = 1000)
    void aDamagedFileIsReadOrRefused(
            @ForAll int at,
            @ForAll
                    @StringLength(max = 3)
                    @Chars({
                        '\n', ' ', '\t', ':', '-', '*', '&', '!', '"', '\\', 'U', '[', '{', '|',
                        '%', '?', '\0'
                    })
                    String inserted) {
        String text =
                new StringBuilder(SAMPLE)
                        .insert(Math.floorMod(at, SAMPLE.length()), inserted)
                        .toString();
        String said;
        try {
            said = read(text) + " " + warnings;
        } catch (MqException e) {
            said = e.getMessage();
            assertTrue(said.startsWith("acl.yml"), said);
        }
        assertFalse(said.contains("hush") || said.contains("77007"), said);
    }

    private static List<Action> allowed(AccessRules rules, String user, String text) {
        Resource resource = Resource.parse(text);
        IpAddress from = IpAddress.parse("10.0.0.1");
        return Stream.of(PUB, SUB, GET, CREATE, UPDATE)
                .filter(
                        it ->
                                rules.decide(
                                                user,
                                                it,
                                                resource.type().orElseThrow(),
                                                resource.name(),
                                                from)
                                        .isAllowed())
                .toList();
    }

    private AclFile read(String text) {
        return AclFileReader.read(PATH, text.getBytes(UTF_8), ROOM_BYTES, warnings::add)
                .orElseThrow();
    }

    private String problemOf(String text) {
        return assertThrows(MqException.class, () -> read(text)).getMessage();
    }
}
