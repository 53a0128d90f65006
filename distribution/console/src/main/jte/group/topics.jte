@import io.apogeemq.console.frame.Link
@import java.util.List
@param List<String> topics
<%-- The first few of a group's topics. --%>
<span class="links">
  @for(String topic : topics.subList(0, Math.min(2, topics.size())))
    <a class="muted" href="${Link.topic(topic).url()}">${topic}</a>
  @endfor
  @if(topics.size() > 2)
    <span class="muted">+${topics.size() - 2}</span>
  @endif
</span>
