/**
 * RocketMQ's JSON dialect: a writer and a lenient reader.
 *
 * <p>The dialect has maps with integer keys (quoted or not) and with raw JSON objects as keys,
 * which is not legal JSON. Numbers may be strings, members come in any order, and unknown members
 * are ignored. Source: wire spec, "requests-core", section 0.
 *
 * <p>Door: {@link io.apogeemq.remoting.json.WireJson}. The only package that uses fastjson2, and
 * only its lexer: no bean mapping, no type names, no autotype.
 *
 * <p>Threads: safe for any thread; parsed trees are immutable.
 */
package io.apogeemq.remoting.json;
