@import io.apogeemq.common.group.GroupAttributes
@import io.apogeemq.common.group.SubscriptionGroupConfig
@import io.apogeemq.console.change.Shown
@import io.apogeemq.console.frame.Ui
@import java.util.List
@param Ui ui
@param List<SubscriptionGroupConfig> present
<%-- The settings that a form can change, from each broker of the group. --%>
!{var shown = new Shown<>(present);}
<div class="fields">
  @template.change.number(ui = ui, name = "retryMaxTimes", label = ui.t("group.retryMaxTimes"), value = shown.value(SubscriptionGroupConfig::retryMaxTimes), min = -1, max = 1000000)
  @template.change.flag(ui = ui, name = "consumeEnable", label = ui.t("group.consumeEnable"), value = shown.value(SubscriptionGroupConfig::consumeEnable))
  @template.change.flag(ui = ui, name = "consumeMessageOrderly", label = ui.t("group.consumeMessageOrderly"), value = shown.value(SubscriptionGroupConfig::consumeMessageOrderly))
  @template.change.flag(ui = ui, name = "consumeBroadcastEnable", label = ui.t("group.consumeBroadcastEnable"), value = shown.value(SubscriptionGroupConfig::consumeBroadcastEnable))
</div>
@template.change.attributes(ui = ui, schema = GroupAttributes.SCHEMA, present = present.stream().map(SubscriptionGroupConfig::attributes).toList(), hint = ui.t("group.attributes.hint"))
