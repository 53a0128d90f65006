// The globals that the WebJars define. package.json has their versions, as the pom does.
import type Htmx from "htmx.org";
import "uplot";

declare global {
  const htmx: typeof Htmx;
}
