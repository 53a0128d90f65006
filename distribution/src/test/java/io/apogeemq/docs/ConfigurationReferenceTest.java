package io.apogeemq.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.namesrv.NamesrvConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/**
 * The configuration reference is what the schemas say. After a change of a setting write it again:
 * {@code mvn -pl distribution -am test -Dtest=ConfigurationReferenceTest -Ddocs.write=true
 * -Dsurefire.failIfNoSpecifiedTests=false}.
 */
class ConfigurationReferenceTest {
    private static final Path REFERENCE = Path.of("..", "docs", "reference", "configuration.md");

    @Test
    void isWhatTheSchemasSay() throws IOException {
        String expected =
                """
                # Configuration reference

                Written from the schemas that read the settings; a test keeps it so.

                A setting is given, in falling order, by the option `-n`, a word `key=value` behind the options,
                an environment variable `APOGEE_KEY_NAME`, the file of the option `-c` (Java properties) or without
                `-c` the installation's `conf/broker.conf`, `conf/namesrv.conf` or `conf/controller.conf`, or its default.

                | In the settings | At the start |
                |---|---|
                | an unknown key, an XML comment, a wrapped comment | ignored; one warning names the lines (up to 100) and their nearest keys |
                | the same with `strictConfig=true`; a near miss of a critical key (listed below); a value of the wrong type | the start stops |
                | a key of Apache RocketMQ without effect here, or with an older name | accepted, and named in the log; `-p` lists those without effect |
                | such a key with a value that matters for availability, durability or security, such as `asyncLearner=true` | a warning says what happens instead |
                | `storeType=defaultRocksDB`, `configManagerVersion=v2` or tiered storage, on a store that Apache's broker wrote last | the start stops, and the store is left untouched |
                | `jRaft*` without `controllerDLegerPeers` | the start stops |
                | a lone backslash in a path | escapes what follows, as in all Java properties; a warning shows the resulting path |
                | a number, size or duration written as `1024 * 1024` | the product |
                | ` # comment` behind a value, quotes around it, invisible characters | left out, with a warning for names and paths; a path that exists as written is kept; `\\#` is a literal `#` |

                As in Apache RocketMQ, a `key=value` line between `<!--` and `-->` counts. Without `storePathRootDir` a broker warns if
                Apache's default, `~/store`, has a store or is an empty volume; so does a name server for `kvConfigPath` and `~/namesrv/kvConfig.json`.

                # Broker

                """
                        + BrokerConfigKeys.SCHEMA.toMarkdown()
                        + "# NameServer\n\n"
                        + NamesrvConfig.SCHEMA.toMarkdown();

        if (Boolean.getBoolean("docs.write")) {
            Files.createDirectories(REFERENCE.getParent());
            Files.writeString(REFERENCE, expected);
        }

        assertEquals(expected, Files.readString(REFERENCE));
    }
}
