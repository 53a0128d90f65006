package io.apogeemq.broker.topic;

import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.store.file.TopicFolders;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Refuses a new topic for which the file system has no folder of its own. */
record FolderNames(TopicConfigs topics, TopicFolders folders) implements TopicDependent {
    @Override
    public void checkNew(List<String> names) {
        for (String name : names) {
            Optional<String> problem =
                    folders.problem(name, Stream.concat(topics.names(), names.stream()));
            if (problem.isPresent()) {
                throw RequestRefused.invalid(
                        "topic '%s' is not created: %s; choose another name"
                                .formatted(name, problem.get()));
            }
        }
    }
}
