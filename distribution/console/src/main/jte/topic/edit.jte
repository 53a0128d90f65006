@import io.apogeemq.common.topic.TopicAttributes
@import io.apogeemq.console.change.Shown
@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.topic.TopicPages
@import java.util.Map
@param Ui ui
@param String topic
@param TopicPages.Settings view
!{var shown = new Shown<>(view.brokers());}
!{var attributes = view.brokers().stream().<Map<String, String>>map(TopicPages.Setting::attributes).toList();}
@template.ui.dialog(ui = ui, id = "edit", title = ui.t("change.edit.title", topic), action = Link.topic(topic).slash("settings").url(), submit = ui.t("change.save"), content = @`
  <div class="fields">
    @template.change.number(ui = ui, name = "writeQueueNums", label = ui.t("topic.writeQueues"), value = shown.value(TopicPages.Setting::writeQueueNums), min = 1, max = 65536)
    @template.change.number(ui = ui, name = "readQueueNums", label = ui.t("topic.readQueues"), value = shown.value(TopicPages.Setting::readQueueNums), min = 1, max = 65536)
    @template.change.flag(ui = ui, name = "writable", label = ui.t("topic.writable"), value = shown.value(it -> it.perm().contains("W")))
    @template.change.flag(ui = ui, name = "readable", label = ui.t("topic.readable"), value = shown.value(it -> it.perm().contains("R")))
  </div>
  <p class="muted">${ui.t("topic.edit.queues")}</p>
  !{var retention = shown.value(it -> it.attributes().getOrDefault(TopicAttributes.RETENTION.name(), ""));}
  <label class="field"><span>${ui.t("topic.edit.retention")}</span>
    <input name="retention" value="${retention.orElse("")}" placeholder="${retention.isEmpty() ? ui.t("change.differs") : null}" autocomplete="off" data-edit="default">
    <small>${ui.t("topic.edit.retention.hint")}</small>
  </label>
  @template.change.attributes(ui = ui, schema = TopicAttributes.SCHEMA, present = attributes, hint = ui.t("topic.attributes.hint"))
  <label><input type="checkbox" name="hideQueues" value="true"> ${ui.t("topic.edit.hideQueues")}</label>
  <label><input type="checkbox" name="dropUnconsumed" value="true"> ${ui.t("topic.edit.dropUnconsumed")}</label>
  @template.change.partial(ui = ui, problems = view.problems())
`)
