@import io.apogeemq.console.frame.Link
@import io.apogeemq.console.frame.Ui
@param Ui ui
@param String name
@if(ui.visitor().mayOpen("brokers"))<a href="${Link.broker(name).url()}">${name}</a>@else${name}@endif