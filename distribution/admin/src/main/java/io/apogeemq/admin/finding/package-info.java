/**
 * What {@code explainConsumer} and {@code doctor} answer: a {@link
 * io.apogeemq.admin.finding.Diagnosis} of {@link io.apogeemq.admin.finding.Finding}s.
 *
 * <p>{@link io.apogeemq.admin.finding.Asked} questions servers for them, with a failure as one of the answers.
 *
 * <p>A finding holds facts. Its sentences are in {@code findings.properties} and {@code
 * findings_zh.properties}, and are put together in the reader's language. Facts contain users'
 * text, such as client ids, so whoever shows a sentence escapes it.
 */
package io.apogeemq.admin.finding;
