package io.apogeemq.remoting.protocol.growth;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.WireJson;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * Body of GET_SETTINGS (30073): the settings in one topic, and those of some groups as a whole.
 *
 * @param topic empty: all settings, as without a body
 */
public record SettingScope(@Wire.Default String topic, Set<String> groups) implements BoundBody {
    public static final SettingScope ALL = new SettingScope("", Set.of());

    public SettingScope {
        groups = Collections.unmodifiableSet(new TreeSet<>(groups));
    }

    public boolean isAll() {
        return topic.isEmpty();
    }

    public boolean has(Setting setting) {
        return isAll()
                || setting.topic().equals(topic)
                || (setting.isOfWholeGroup() && groups.contains(setting.group()));
    }

    public static SettingScope fromJson(byte[] body) {
        return body.length == 0 ? ALL : WireJson.read(body, SettingScope.class);
    }
}
