package io.apogeemq.namesrv;

import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.access.SettingsChange;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.Reply;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows (319) and changes (318) the settings. Bodies are {@code key=value} lines.
 *
 * <p>Source: wire spec, requests-namesrv, section 14. Stricter than RocketMQ: unknown keys are
 * rejected with a suggestion.
 *
 * <p>Threads: show on io; update on admin, because it writes a file.
 */
final class ConfigProcessor {
    private static final Logger log = LoggerFactory.getLogger(ConfigProcessor.class);

    private final LiveConfig live;

    ConfigProcessor(LiveConfig live) {
        this.live = live;
    }

    /** GET_NAMESRV_CONFIG (319). */
    void get(RemotingCommand request, Reply reply) {
        StringBuilder text = new StringBuilder();
        live.config()
                .effective()
                .forEach((key, value) -> text.append(key).append('=').append(value).append('\n'));
        reply.succeed(null, text.toString().getBytes(StandardCharsets.UTF_8));
    }

    /** UPDATE_NAMESRV_CONFIG (318). */
    void update(RemotingCommand request, Reply reply) {
        Map<String, String> changes = new LinkedHashMap<>();
        for (ConfigFile.Entry entry : ConfigFile.parse("update", text(request)).entries()) {
            if (live.config().isBlackListed(entry.key())) {
                throw new RequestRefused(
                        ResponseCode.NO_PERMISSION, "Can not update config in black list.");
            }
            changes.put(entry.key(), entry.value());
        }
        SettingsChange.check(changes, NamesrvConfig.SCHEMA, live.config().values(), reply.rights());
        String remark = String.join("; ", apply(changes));
        if (remark.isEmpty()) {
            log.info("settings changed keys={}", changes.keySet());
        } else {
            log.warn("settings changed; {} keys={}", remark, changes.keySet());
        }
        reply.succeedWithRemark(remark);
    }

    private static String text(RemotingCommand request) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(request.bodyBytes()))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new RequestRefused(
                    ResponseCode.SYSTEM_ERROR,
                    "the body is not UTF-8 text; it must have one key=value per line");
        }
    }

    private List<String> apply(Map<String, String> changes) {
        try {
            return live.update(changes);
        } catch (ConfigException e) {
            throw RequestRefused.invalid(e.getMessage());
        } catch (MqException e) {
            throw new RequestRefused(ResponseCode.SYSTEM_ERROR, e.getMessage());
        }
    }
}
