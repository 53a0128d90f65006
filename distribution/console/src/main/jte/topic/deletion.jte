@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.topic.TopicChanges
@import java.util.List
@import java.util.Map
@param Ui ui
@param TopicChanges.Loss view
<%-- A fragment of the dialog. --%>
!{String more = ui.orMore(view.problems());}
@template.ui.problems(ui = ui, problems = view.problems())
<dl class="facts">
  <dt>${ui.t("topic.delete.stored")}</dt><dd id="stored">${ui.number(view.plan().messages())}${more}</dd>
  @for(var row : List.of(Map.entry("delayed", view.plan().delayed()), Map.entry("open", view.plan().openTransactions())))
    <dt>${ui.t("topic.delete." + row.getKey())}</dt>
    <dd id="${row.getKey()}">${row.getValue().isUnknown() ? ui.t("change.notTold") : ui.number(row.getValue().atLeast()) + (row.getValue().isExact() ? more : "+")}</dd>
  @endfor
  @for(var group : view.plan().unread().entrySet())
    <dt>${ui.t("topic.delete.unread", group.getKey())}</dt><dd>${ui.number(group.getValue().longValue())}${more}</dd>
  @endfor
</dl>
@if(view.plan().otherGroups() > 0)
  @template.ui.notice(tone = "bad", content = @`${ui.t("topic.otherGroups", view.plan().otherGroups())}`)
@endif
