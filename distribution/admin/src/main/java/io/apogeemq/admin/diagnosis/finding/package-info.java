/**
 * What {@code explainConsumer} and {@code doctor} answer: a {@link
 * io.apogeemq.admin.diagnosis.finding.Diagnosis} of {@link io.apogeemq.admin.diagnosis.finding.Finding}s.
 *
 * <p>A finding holds facts. Its sentences are in {@code findings.properties} and {@code
 * findings_zh.properties}, and are put together in the reader's language. Facts contain users'
 * text, such as client ids, so whoever shows a sentence escapes it.
 */
package io.apogeemq.admin.diagnosis.finding;
