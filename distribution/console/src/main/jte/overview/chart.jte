@import io.apogeemq.console.frame.Ui
@import io.apogeemq.console.overview.OverviewPage
@import io.apogeemq.console.overview.Sample
@import java.util.List
@import java.util.function.Function
@param Ui ui
@param OverviewPage.Chart chart
@param String id
@param String title
@param String series
@param List<String> labels
@param Function<Sample, List<String>> cells
<%-- A chart of two members of the samples, which charts.js draws, and the same as a table. --%>
<section class="card">
  <div class="card-head"><h2>${title}</h2></div>
  <div class="chart" id="${id}" role="img" aria-label="${title}" data-series="${series}" data-first="${labels.get(0)}" data-second="${labels.get(1)}" data-time="${ui.t("overview.time")}"></div>
  <div id="${id}-table" data-live="5">
    <details class="twin">
      <summary>${ui.t("overview.asTable")}</summary>
      <table aria-label="${title}">
        <thead>
        <tr>
          <th scope="col">${ui.t("overview.time")}</th>
          @for(String label : labels)
            <th scope="col" class="num">${label}</th>
          @endfor
        </tr>
        </thead>
        <tbody>
        @for(Sample sample : chart.few(15))
          <tr>
            <th scope="row">${ui.time(sample.millis())}</th>
            @for(String cell : cells.apply(sample))
              <td class="num">${cell}</td>
            @endfor
          </tr>
        @endfor
        </tbody>
      </table>
    </details>
  </div>
</section>
