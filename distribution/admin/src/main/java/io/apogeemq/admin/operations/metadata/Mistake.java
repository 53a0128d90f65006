package io.apogeemq.admin.operations.metadata;

import io.apogeemq.remoting.json.BoundBody;

/** What is wrong in one line of a file. */
record Mistake(String file, int line, String problem) implements BoundBody {}
