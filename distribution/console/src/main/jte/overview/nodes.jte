@import io.apogeemq.admin.cluster.ZoneSafety.Verdict
@import io.apogeemq.console.broker.Node
@import io.apogeemq.console.broker.NodeChange
@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import java.util.List
@param Ui ui
@param List<Node> nodes
@param NodeChange change
@param Verdict zones
<section class="card table-wrap">
  <table aria-label="${ui.t("overview.nodes")}">
    @if(change != null)
      <caption id="node-change">${change.words().evidence(ui.locale())}</caption>
    @endif
    <thead>
    <tr>
      <th scope="col"><h2>${ui.t("overview.nodes")}</h2></th>
      @if(zones != null)<th scope="col">${ui.t("overview.node.zone")}</th>@endif
      <th scope="col">${ui.t("broker.state")}</th>
      <th scope="col">${ui.t("overview.node.release")}</th>
      <th scope="col">${ui.t("overview.node.leads")}</th>
      <th scope="col">${ui.t("overview.node.copies")}</th>
      <th scope="col">${ui.t("overview.node.down")}</th>
    </tr>
    </thead>
    <tbody>
    @for(Node node : nodes)
      !{boolean isWhole = node.down().isEmpty() && node.behind().isEmpty();}
      !{boolean isMoving = change != null && (change.joining().contains(node.name()) || change.leaving().contains(node.name()));}
      <tr data-node="${node.name()}">
        <th scope="row" class="name">${node.name()}@if(node.controller())<small>${ui.t("overview.node.controller")}</small>@endif</th>
        @if(zones != null)<td>${node.zone().orElse(Ui.UNKNOWN)}</td>@endif
        <td>
          @if(!isMoving || node.up() || !isWhole)
            @template.ui.badge(tone = isWhole ? "ok" : node.up() ? "warn" : "bad", text = ui.t(isWhole ? "broker.up" : !node.up() ? "overview.node.none" : node.down().isEmpty() ? "broker.outOfSync" : "overview.node.partly"))
          @endif
          @if(isMoving)
            @template.ui.badge(tone = "info", text = ui.t(change.joining().contains(node.name()) ? "overview.node.joins" : "overview.node.leaves"))
          @endif
        </td>
        <td>${node.release().orElse(Ui.UNKNOWN)}</td>
        @for(List<String> sets : List.of(node.leads(), node.copies(), node.down()))
          <td class="sets">
            @for(String set : sets)
              <a href="${Link.broker(set).url()}">${set}</a>
              @if(node.behind().contains(set))@template.ui.badge(tone = "warn", text = ui.t("broker.outOfSync"))@endif
            @else
              <span class="muted">${Ui.UNKNOWN}</span>
            @endfor
          </td>
        @endfor
      </tr>
    @endfor
    </tbody>
  </table>
  @if(zones != null)
    <p id="node-zones">${ui.t("overview.zones." + zones.id())}</p>
  @endif
</section>
