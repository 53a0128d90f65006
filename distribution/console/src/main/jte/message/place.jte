@import io.apogeemq.common.group.GroupName
@import io.apogeemq.common.topic.TopicName
@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@param Ui ui
@param String topic
@param String owner = ""
<%-- A topic; for that of a group's retries or dead letters, the group. --%>
!{String group = owner.isEmpty() ? GroupName.ofRetryOrDeadLetterTopic(topic).orElse("") : owner;}
@if(TopicName.isDeadLetter(topic))
  @template.ui.badge(tone = "bad", text = ui.t("message.state.DEAD_LETTER")) <a href="${Link.to("dlq", group).url()}">${group}</a>
@elseif(!group.isEmpty())
  @template.ui.badge(tone = "warn", text = ui.t("message.retry")) <a href="${Link.group(group).url()}">${group}</a>
@elseif(TopicName.isSystem(topic))
  <span class="muted">${topic}</span>
@else
  <a href="${Link.topic(topic).slash("messages").url()}">${topic}</a>
@endif
