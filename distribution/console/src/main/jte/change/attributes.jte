@import io.apogeemq.common.topic.AttributeSchema
@import io.apogeemq.common.topic.Quota
@import io.apogeemq.console.change.Shown
@import io.apogeemq.console.frame.Ui
@import java.util.List
@import java.util.Map
@param Ui ui
@param AttributeSchema schema
@param List<Map<String, String>> present = java.util.List.of()
@param String hint
<%-- The quota and the attributes of a topic or group, from each of its brokers. --%>
<div class="fields">
  @for(String name : List.of("messagesPerSecond", "bytesPerSecond"))
    !{var value = new Shown<>(present).value(it -> it.getOrDefault(name.equals("bytesPerSecond") ? Quota.BYTES : Quota.MESSAGES, ""));}
    <label class="field"><span>${ui.t("change." + name)}</span>
      <input name="${name}" value="${value.orElse("")}" placeholder="${ui.t(value.isEmpty() ? "change.differs" : "change.noLimit")}" autocomplete="off" data-edit="none">
      <small>${ui.t("change." + name + ".hint")}</small>
    </label>
  @endfor
</div>
<label class="field"><span>${ui.t("topic.attributes")}</span>
  <textarea name="attributes" rows="2" spellcheck="false" data-edit>${Shown.lines(present)}</textarea>
  <small>${hint}</small>
</label>
<details>
  <summary>${ui.t("change.attribute.known")}</summary>
  @for(var attribute : schema.all())
    <p lang="en"><code>${attribute.name()}</code>: ${attribute.values().expected()}. ${attribute.meaning()}</p>
  @endfor
</details>
