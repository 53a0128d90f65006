@import io.apogeemq.console.frame.Ui
@import io.apogeemq.remoting.protocol.lag.Symptom
@param Ui ui
@param Symptom symptom
@template.ui.badge(tone = symptom.isMild() ? "warn" : "bad", text = ui.t("group.symptom." + symptom))
