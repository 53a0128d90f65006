package io.apogeemq.e2e.failover;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the blocks of commands that the operating pages mark as procedures. */
public final class Procedures {
    private static final Path PAGES = Path.of("../../docs/operating");
    private static final Pattern BLOCK =
            Pattern.compile("(?s)<!-- procedure: (\\S+) -->\n```sh\n(.*?)```");

    private Procedures() {}

    /** All blocks of each name. */
    public static Map<String, List<String>> byName() throws IOException {
        Map<String, List<String>> blocks = new TreeMap<>();
        try (Stream<Path> files = Files.list(PAGES)) {
            for (Path page : files.filter(it -> it.toString().endsWith(".md")).toList()) {
                Matcher block = BLOCK.matcher(Files.readString(page));
                while (block.find()) {
                    blocks.computeIfAbsent(block.group(1), name -> new ArrayList<>())
                            .add(block.group(2));
                }
            }
        }
        return blocks;
    }
}
