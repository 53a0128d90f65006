@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@import java.util.List
@param Ui ui
@param String list
@param List<String> names
@if(!names.isEmpty())
  <section class="card table-wrap">
    <table aria-label="${ui.t("nav." + list)}">
      <thead><tr><th scope="col"><h2>${ui.t("nav." + list)}</h2></th></tr></thead>
      <tbody>
      @for(String name : names)
        <tr><th scope="row"><a href="${Link.to(list, name).url()}">${name}</a></th></tr>
      @endfor
      </tbody>
    </table>
  </section>
@endif
