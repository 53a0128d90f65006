@import io.apogeemq.console.frame.Ui
@param Ui ui
<%-- The columns of rows.jte. --%>
<thead><tr>
  <th scope="col" class="col-time">${ui.t("message.stored")}</th>
  <th scope="col" class="col-tag">${ui.t("message.tag")}</th>
  @if(ui.policy().showsContent())
    <th scope="col" class="col-keys">${ui.t("message.keys")}</th>
    <th scope="col">${ui.t("message.body")}</th>
  @else
    <th scope="col">${ui.t("message.id")}</th>
  @endif
  <th scope="col" class="col-size num">${ui.t("message.size")}</th>
  <th scope="col" class="col-queue">${ui.t("message.queue")}</th>
</tr></thead>
