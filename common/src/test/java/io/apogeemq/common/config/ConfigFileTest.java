package io.apogeemq.common.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of {@link ConfigFile}. */
class ConfigFileTest {
    private static final ConfigKey STORE = ConfigKey.path("store").means("the folder").build();
    private static final String SAMPLE =
            """
            # the broker of the tests
            brokerName = broker-a

            listenPort=10911
            ! peers
            namesrvAddr=h1:9876;\\
                        h2:9876
            deleteWhen: 04
            """;

    @TempDir Path directory;

    @Property(tries = 2000)
    void readsWhatJavaReads(@ForAll("propertiesTexts") String start) throws IOException {
        // A lone backslash at the very end is an empty key for Java and nothing for us.
        String text = start + "\nlast=1\n";
        Properties expected = new Properties();
        expected.load(new StringReader(text));

        Properties read = new Properties();
        for (ConfigFile.Entry entry : ConfigFile.parse("f", text).entries()) {
            read.setProperty(entry.key(), entry.value());
        }

        assertEquals(expected, read);
    }

    @Property
    void aChangedValueIsReadBackByJava(
            @ForAll("keysAndValues") String key, @ForAll("keysAndValues") String value)
            throws IOException {
        ConfigFile changed = ConfigFile.parse("f", SAMPLE).with(key, value);

        Properties read = new Properties();
        read.load(new StringReader(changed.text()));

        assertEquals(value, read.getProperty(key));
        assertEquals("broker-a", read.getProperty("brokerName"));
        assertEquals(changed.entries(), ConfigFile.parse("f", changed.text()).entries());
    }

    @Property(tries = 500)
    void aSavedValueIsReadBackAsItWasMeant(
            @ForAll("propertiesTexts") String before, @ForAll("keysAndValues") String part) {
        String value = "a" + part + "\u00A0 // #b";

        List<TypedLine> lines = ConfigFile.parse("f", before).with("key", value).typedLines();

        assertEquals(value, lines.get(lines.size() - 1).entry().value());
    }

    @Test
    void knowsTheLines() {
        List<ConfigFile.Entry> entries = ConfigFile.parse("broker.conf", SAMPLE).entries();

        assertEquals(
                List.of(
                        new ConfigFile.Entry("brokerName", "broker-a", 2, 2),
                        new ConfigFile.Entry("listenPort", "10911", 4, 4),
                        new ConfigFile.Entry("namesrvAddr", "h1:9876;h2:9876", 6, 7),
                        new ConfigFile.Entry("deleteWhen", "04", 8, 8)),
                entries);
    }

    @Test
    void changesOneValueAndLeavesTheRest() {
        ConfigFile changed = ConfigFile.parse("f", SAMPLE).with("namesrvAddr", "h3:9876");

        assertEquals(SAMPLE.replace("h1:9876;\\\n            h2:9876", "h3:9876"), changed.text());
    }

    @Test
    void addsANewKeyAtTheEnd() {
        assertEquals(
                SAMPLE + "slaveReadEnable=true\n",
                ConfigFile.parse("f", SAMPLE).with("slaveReadEnable", "true").text());
    }

    @Test
    void addsANewKeyBehindALineThatGoesOn() {
        ConfigFile changed = ConfigFile.parse("f", "addresses=a:1;\\\n").with("b", "2");

        assertEquals("addresses=a:1;\\\n\nb=2\n", changed.text());
        assertEquals("a:1;", changed.entries().get(0).value());
    }

    @Test
    void changesTheOneOfTwoThatCounts() {
        assertEquals("a=1\na=3\n", ConfigFile.parse("f", "a=1\na=2\n").with("a", "3").text());
    }

    @Test
    void writesTheFileAndKeepsThePreviousOne() throws IOException {
        Path path = directory.resolve("broker.conf");
        Files.writeString(path, SAMPLE);

        ConfigFile.read(path).with("listenPort", "20911").write(path);

        assertEquals(SAMPLE.replace("10911", "20911"), Files.readString(path));
        assertEquals(SAMPLE, Files.readString(directory.resolve("broker.conf.bak")));
    }

    @Test
    void changesAFileBehindALinkAndLeavesTheLink() throws IOException {
        Path file = Files.writeString(directory.resolve("real.conf"), SAMPLE);
        Path link = Files.createSymbolicLink(directory.resolve("broker.conf"), file);

        ConfigFile.read(link).with("listenPort", "20911").write(link);

        assertTrue(Files.isSymbolicLink(link));
        assertEquals(SAMPLE.replace("10911", "20911"), Files.readString(file));
    }

    @Test
    void skipsAByteOrderMark() {
        ConfigFile file = ConfigFile.parse("f", "\uFEFFbrokerName=broker-a\n");

        assertEquals("brokerName", file.entries().get(0).key());
    }

    @Test
    void keepsCommentsInAnotherEncoding() throws IOException {
        Charset gbk = Charset.forName("GBK");
        String text = "# \u7aef\u53e3\nlistenPort=10911\n";
        Path path = Files.write(directory.resolve("gbk.conf"), text.getBytes(gbk));

        ConfigFile.read(path).with("listenPort", "20911").with("brokerName", "\u7aef").write(path);

        assertEquals(
                text.replace("10911", "20911") + "brokerName=\\u7AEF\n",
                new String(Files.readAllBytes(path), gbk));
        assertEquals("\u7aef", ConfigFile.read(path).entries().get(1).value());
    }

    @Test
    void readsUtf8ValuesBesideCommentsInAnotherEncoding() throws IOException {
        var content = new ByteArrayOutputStream();
        content.writeBytes("# 端口\r\n<!-- 端口 -->\r\na=1 # 端口\r\n".getBytes(Charset.forName("GBK")));
        content.writeBytes("b=端口\r\n".getBytes(UTF_8));
        Path path = Files.write(directory.resolve("mixed.conf"), content.toByteArray());

        assertEquals(
                List.of("1", "端口"),
                ConfigFile.read(path).typedEntries().stream()
                        .map(ConfigFile.Entry::value)
                        .toList());
    }

    @Test
    void passesOverForeignCommentsOfOtherSyntaxes() throws IOException {
        String text =
                "<!--\nBroker 的名称\n-->\n//nameServer地址\n;Broker配置\n[broker配置]\n\"port\": 8081, //端口\nstore 名称\n";
        Path path =
                Files.write(directory.resolve("gbk.conf"), text.getBytes(Charset.forName("GBK")));

        ConfigFile file = ConfigFile.read(path);

        ConfigSchema.builder().add(ConfigSchema.STRICT).build().resolver().file(file).resolve();
        var refused = assertThrows(ConfigException.class, () -> resolve(file));
        assertTrue(refused.getMessage().contains("gbk.conf:8"), refused::getMessage);
        assertTrue(refused.getMessage().contains("is not UTF-8"), refused::getMessage);
    }

    @Test
    void keepsAFolderWhoseNameWasReadAsLatin1() throws IOException {
        assumeTrue(System.getProperty("sun.jnu.encoding").equals("UTF-8"));
        String meant = directory + "/消息";
        String garbled = new String(meant.getBytes(UTF_8), ISO_8859_1);
        ConfigFile file = ConfigFile.parse("broker.conf", "store=" + meant);
        assertEquals(meant, resolve(file).text(STORE));

        Files.createDirectory(Path.of(garbled));

        assertEquals(garbled, resolve(file).text(STORE));
    }

    private static ConfigValues resolve(ConfigFile file) {
        return ConfigSchema.builder()
                .add(ConfigSchema.STRICT)
                .add(STORE)
                .build()
                .resolver()
                .file(file)
                .resolve();
    }

    @Test
    void refusesAValueThatIsNotUtf8WithoutQuotingIt() throws IOException {
        Path path =
                Files.writeString(
                        directory.resolve("a.conf"), "a=1\nsecretKey=sesamé\n", ISO_8859_1);

        ConfigException e = assertThrows(ConfigException.class, () -> ConfigFile.read(path));

        assertEquals(
                "config file '"
                        + path
                        + "', line 2: the setting is not UTF-8 text; save the file as UTF-8",
                e.getMessage());
    }

    @Test
    void reportsAMissingFile() {
        Path path = directory.resolve("none.conf");

        ConfigException e = assertThrows(ConfigException.class, () -> ConfigFile.read(path));

        assertEquals("config file '" + path + "': not found", e.getMessage());
    }

    @Provide
    Arbitrary<String> propertiesTexts() {
        return Arbitraries.of(
                        "a", "b", "=", ":", " ", "\t", "\n", "\r\n", "\\", "#", "!", "\\t", "ü")
                .list()
                .ofMaxSize(25)
                .map(parts -> String.join("", parts));
    }

    @Provide
    Arbitrary<String> keysAndValues() {
        return Arbitraries.strings()
                .withChars("ab=: \\#!\t\n\r\füx\u2028\u0085")
                .ofMinLength(1)
                .ofMaxLength(8);
    }
}
