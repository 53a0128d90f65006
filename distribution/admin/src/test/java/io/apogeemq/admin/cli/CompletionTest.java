package io.apogeemq.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apogeemq.common.Live;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.OsProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tries the generated scripts in the real shells. */
@Live
class CompletionTest {
    /** Calls the function as bash does after the words of each argument. */
    private static final String BASH =
            """
            source ./completion
            complete -p mqadmin >/dev/null || exit 1
            for line in "$@"; do
                read -ra COMP_WORDS <<<"$line"
                [[ $line == *' ' ]] && COMP_WORDS+=('')
                COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
                _mqadmin
                echo "${COMPREPLY[*]}"
            done
            """;

    /** Types each argument and a tab into an interactive zsh, and prints the line that results. */
    private static final String ZSH =
            """
            zmodload zsh/zpty
            zpty shell zsh -f -i
            zpty -w shell 'autoload compinit; compinit -u -D; source ./completion; mqadmin() { print -r -- "$*" >>typed }; print RE""ADY'
            zpty -r shell seen '*READY*'
            for line in "$@"; do
                zpty -w shell "$line"$'\\t''; print DO""NE'
                zpty -r shell seen '*DONE*'
            done
            zpty -d shell
            cat typed
            """;

    @TempDir Path folder;

    @Test
    void bashCompletesCommandsOptionsAndFormats() throws IOException {
        assertEquals(
                List.of(
                        "wipeWritePerm",
                        "printMsg printMsgByQueue",
                        "--readQueueNums",
                        "json",
                        "",
                        "zsh",
                        "wipeWritePerm",
                        "--readQueueNums"),
                run(
                        "bash",
                        BASH,
                        "mqadmin wip",
                        "mqadmin help printM",
                        "mqadmin updateTopic -t orders --rea",
                        "mqadmin topicList --output j",
                        "mqadmin updateTopic -t ",
                        "mqadmin completion z",
                        "mqadmin --context admin wip",
                        "mqadmin --context admin updateTopic --rea"));
    }

    @Test
    void zshCompletesCommandsOptionsAndFiles() throws IOException {
        Files.writeString(folder.resolve("topics.json"), "[]");

        assertEquals(
                List.of(
                        "wipeWritePerm",
                        "help queryCq",
                        "updateTopic -t orders --readQueueNums",
                        "topicList --output json",
                        "updateTopicList -f topics.json",
                        "electMaster -bn a --controllerAddress",
                        "--context topics.json",
                        "--context admin wipeWritePerm",
                        "--context admin updateTopic --readQueueNums"),
                run(
                        "zsh",
                        ZSH,
                        "mqadmin wip",
                        "mqadmin help queryC",
                        "mqadmin updateTopic -t orders --rea",
                        "mqadmin topicList --output j",
                        "mqadmin updateTopicList -f top",
                        "mqadmin electMaster -bn a --contr",
                        "mqadmin --context top",
                        "mqadmin --context admin wip",
                        "mqadmin --context admin updateTopic --rea"));
    }

    @Test
    void otherShellsAreRefused() {
        CommandLineRun run = CommandLineRun.of("completion", "fish");

        assertEquals(2, run.exitCode());
        assertEquals(List.of("usage: mqadmin completion bash|zsh"), run.errLines());
    }

    private List<String> run(String shell, String driver, String... lines) throws IOException {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(":"))
                        .anyMatch(it -> Files.isExecutable(Path.of(it, shell))),
                shell + " is not installed");
        Files.writeString(
                folder.resolve("completion"), CommandLineRun.of("completion", shell).out());
        Files.writeString(folder.resolve("driver"), driver);
        List<String> command = new ArrayList<>(List.of(shell, "-f", "driver"));
        command.addAll(List.of(lines));
        try (OsProcess process = OsProcess.start(shell, folder, Map.of("TERM", "xterm"), command)) {
            assertEquals(0, process.awaitExit(Deadline.LONG), process.toString());
            return process.out();
        }
    }
}
