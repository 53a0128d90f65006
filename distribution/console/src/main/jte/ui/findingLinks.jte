@import io.apogeemq.admin.cluster.About
@import io.apogeemq.admin.diagnosis.finding.Fact
@import io.apogeemq.admin.diagnosis.finding.Finding
@import io.apogeemq.admin.diagnosis.finding.Kind
@import io.apogeemq.console.frame.FindingLink
@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.frame.Visitor
@param Ui ui
@param Finding finding
<%-- The pages that show or mend one finding. --%>
!{About about = finding.about();}
<%-- Get on the cluster shows the findings of all groups, but opens none of them. --%>
!{boolean isOnlooker = ui.visitor().reach() == Visitor.Reach.CLUSTER && !ui.here().url().startsWith("/groups/");}
<p class="links">
  @if(!isOnlooker && finding.kind() == Kind.BLOCKED_QUEUE && finding.facts().get("queueId") instanceof Fact.Amount queueId)
    @template.group.skipLink(ui = ui, group = about.group(), topic = about.topic(), brokerName = about.brokerName(), queueId = queueId.value())
  @endif
  @if(!isOnlooker && !finding.text("offsetMsgId").isEmpty())
    <a href="${Link.to("messages", finding.text("offsetMsgId")).url()}">@template.ui.icon(name = "messages")${ui.t("group.blocker")}</a>
  @endif
  @for(FindingLink link : FindingLink.of(finding.kind(), about))
    @if(ui.visitor().mayOpen(link.list()))
      <a href="${(isOnlooker ? link.forOnlooker() : link.link()).url()}">@template.ui.icon(name = link.list())${link.text(ui)}</a>
    @endif
  @endfor
</p>
