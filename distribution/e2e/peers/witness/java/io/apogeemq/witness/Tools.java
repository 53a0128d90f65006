package io.apogeemq.witness;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import org.apache.rocketmq.tools.command.MQAdminStartup;

/**
 * Runs commands of the peer's mqadmin, one for each line of standard input, in one process. The line
 * {@code @done} follows what each of them prints. Commands that begin with {@code @} are those of
 * {@link ToolOptions} and {@link ToolLibrary}.
 */
public final class Tools {
    private Tools() {}

    public static void main(String[] arguments) throws IOException {
        BufferedReader input =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        Witness.say("@ready");
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            run(line.split(" "));
            Witness.say(""); // some commands don't end their last line
            Witness.say("@done");
        }
        System.exit(0);
    }

    private static void run(String[] words) {
        try {
            switch (words[0]) {
                case "@options" -> ToolOptions.print();
                case "@consume" -> ToolLibrary.consume(words[1], words[2], words[3]);
                case "@inspect" -> ToolLibrary.inspect(words[1], words[2], words[3]);
                default -> MQAdminStartup.main0(words, null);
            }
        } catch (Exception e) { // the test reads it
            Witness.say(e.toString());
        }
    }
}
