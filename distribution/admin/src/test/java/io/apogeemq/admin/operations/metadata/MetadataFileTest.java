package io.apogeemq.admin.operations.metadata;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.common.TestSeed;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MetadataFileTest {
    private static final String LIST =
            """
            [
              {"topicName": "orders", "readQueueNums": 4, "writeQueueNums": 2, "attributes": {"+message.type": "FIFO"}},
              {"topicName": "refunds", "perm": 4}
            ]
            """;

    @TempDir Path folder;
    private final List<String> warnings = new ArrayList<>();

    @Test
    void readsWhatWindowsEditorsSave() throws IOException {
        Metadata plain = file(LIST).topicList();
        String windows = "\uFEFF" + LIST.replace("\n", "\r\n");

        assertEquals(2, plain.topics().get("orders").writeQueueNums());
        for (Charset charset :
                List.of(
                        StandardCharsets.UTF_8,
                        StandardCharsets.UTF_16LE,
                        StandardCharsets.UTF_16BE)) {
            assertEquals(plain, file(windows.getBytes(charset)).topicList());
        }
    }

    @Test
    void namesTheEntryAndTheMistake() throws IOException {
        assertProblem(
                "entry 1 ('orders') has 'readQueueNum'; did you mean 'readQueueNums'?",
                LIST.replace("readQueueNums", "readQueueNum"));
        assertProblem("entry 2 ('refunds'): perm 44", LIST.replace("\"perm\": 4", "\"perm\": 44"));
        assertProblem(
                "entry 2 ('orders'): the topic is there twice", LIST.replace("refunds", "orders"));
        assertProblem("illegal characters", LIST.replace("refunds", "re funds"));
        assertProblem("must be from 1", LIST.replace(": 2,", ": 0,"));
        assertProblem("near line 3", LIST.replace("\"perm\": 4", "\"perm\": ?"));
        assertProblem("must be a list", "{}");
        assertProblem("it is empty", " \n");
        assertProblem("larger than 16 MiB", " ".repeat(MetadataFile.MAX_BYTES + 1));
    }

    @Test
    void refusesARetryPolicyThatWouldSilentlyBeTheDefault() throws IOException {
        MetadataFile file =
                file("[{\"groupName\": \"g\", \"groupRetryPolicy\": {\"type\": \"exponential\"}}]");

        assertTrue(
                assertThrows(CommandFailed.class, file::groupList)
                        .getMessage()
                        .contains("must be CUSTOMIZED or EXPONENTIAL"));
    }

    @Test
    void warnsOnceOfAMemberThatItIgnores() throws IOException {
        file("[{\"topicName\": \"a\", \"comment\": \"x\"}, {\"topicName\": \"b\", \"comment\": \"y\"}]")
                .topicList();

        assertEquals(1, warnings.size(), warnings.toString());
        assertTrue(warnings.get(0).contains("'comment'"), warnings.get(0));
    }

    @Test
    void refusesAFileThatIsCutOffAnywhere() throws IOException {
        for (int length = 0; length < LIST.strip().length(); length++) {
            assertThrows(
                    CommandFailed.class,
                    file(LIST.substring(0, length))::topicList,
                    "length " + length);
        }
    }

    @Test
    void readsOrRefusesWhateverIsDamaged() throws IOException {
        long seed = TestSeed.get();
        System.out.println("MetadataFileTest -Dseed=" + seed);
        Random random = new Random(seed);
        String characters = "[]{}\",:\\'-.0e tn/";
        for (int round = 0; round < 300; round++) {
            char[] text = LIST.toCharArray();
            text[random.nextInt(text.length)] =
                    characters.charAt(random.nextInt(characters.length()));
            try {
                for (TopicConfig topic : file(new String(text)).topicList().topics().values()) {
                    assertEquals(
                            Optional.empty(), TopicName.problem(topic.topicName()), "seed " + seed);
                }
            } catch (CommandFailed e) {
                assertTrue(e.getMessage().contains("list.json"), "seed " + seed);
            }
        }
    }

    private void assertProblem(String expected, String text) throws IOException {
        String problem = assertThrows(CommandFailed.class, file(text)::topicList).getMessage();
        assertTrue(problem.contains(expected), problem);
    }

    private MetadataFile file(String text) throws IOException {
        return file(text.getBytes(StandardCharsets.UTF_8));
    }

    private MetadataFile file(byte[] bytes) throws IOException {
        return new MetadataFile(
                Files.write(folder.resolve("list.json"), bytes).toString(), warnings::add);
    }
}
