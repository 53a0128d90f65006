{{- /* What values.schema.json can't check, or can't explain. */}}
{{- include "apogeemq.refuseOtherChart" (list . (print .Release.Name "-namesrv") "apogeemq") }}
{{- include "apogeemq.checkTlsSecrets" . }}
{{- include "apogeemq.requireEntries" (list . (include "apogeemq.secret" .) (list "admin-password" "secrets.conf" "password.key") "see docs/reference/charts.md") }}

{{- if not (regexMatch "^[a-z][-a-z0-9]{0,49}$" .Release.Name) }}
{{- fail (printf "release '%s' can't name Services: begin with a letter, and use at most 50 of a-z, 0-9 and '-'" .Release.Name) }}
{{- end }}

{{- $hosts := dict "clusterDomain" .Values.clusterDomain "external.domain" .Values.external.domain "external.host" .Values.external.host }}
{{- range $i, $name := .Values.sharedNames }}{{ $_ := set $hosts (printf "sharedNames[%d]" $i) $name }}{{ end }}
{{- range $key, $host := $hosts }}
{{- if and $host (not (regexMatch "^([a-z0-9][-a-z0-9]*(\\.[a-z0-9][-a-z0-9]*)*|([0-9a-f]*:){2,7}[0-9a-f]*)$" $host)) }}
{{- fail (printf "%s is '%s': give one host name in lower case, without a scheme, a port or a final dot" $key $host) }}
{{- end }}
{{- end }}

{{- $owned := dict
  "nodes|laterNodes|nodeName|nodeGeneration|replicaSets|brokerName|brokerId|brokerRole|brokerIP1|namesrvAddr|enableController.*|controllerAddr|controllerDLeger(Peers|SelfId)|preferredMaster" "it follows from replicas"
  "stateDir|storePath(RootDir|CommitLog)|controllerStorePath|kvConfigPath|configStorePath" "all data is on the pod's claim"
  "bindAddress|(listen|haListen|advertised|grpcServer|console)Port|metricsExporterType|metricsPromExporter(Host|Port)" "the Services and probes rely on its default"
  "externalAddress|externalListenPort" "use external.type"
  "nodeZone" "each pod takes the zone of its machine, see zoneFromNodeLabel"
  "consoleHosts" "use sharedNames"
  "tlsServer(Mode|CertPath|KeyPath)" "use tls.mode and tls.secret"
  "initAuthenticationUser|innerClient.*Credentials|passwordKeyFile" "use existingSecret" }}
{{- range $key, $_ := .Values.settings }}
{{- range $keys, $advice := $owned }}
{{- if regexMatch (printf "^(%s)$" $keys) $key }}{{ fail (printf "remove settings.%s: %s" $key $advice) }}{{ end }}
{{- end }}
{{- end }}

{{- range $name, $user := .Values.users }}
{{- if has $name (list "admin" "servers") }}{{ fail (printf "users.%s would lock out the chart, which needs that user: choose another name" $name) }}{{ end }}
{{- if hasKey ($user | default dict) "password" }}
{{- fail (printf "users.%s.password would be readable in a ConfigMap: remove it to get a generated one, or use passwordEnv and apply.secret" $name) }}
{{- end }}
{{- end }}

{{- with include "apogeemq.external" . | fromYaml }}
{{- if gt (int $.Values.replicas) (int .replicaSets) }}
{{- fail (printf "external clients could not reach every replica set: raise external.replicaSets to %v" $.Values.replicas) }}
{{- end }}
{{- $last := add (include "apogeemq.nodePort" (list . (sub $.Values.replicas 1))) (mul 10 .replicaSets) 1 }}
{{- /* A first port outside the usual range shows that the cluster has another. */}}
{{- if and (eq .type "NodePort") (ge (int .firstNodePort) 30000) (le (int .firstNodePort) 32767) (gt $last 32767) }}
{{- fail (printf "%v pods need node ports up to %d, but those end at 32767: lower external.firstNodePort, or use LoadBalancer" $.Values.replicas $last) }}
{{- end }}
{{- end }}

{{- $noted := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name | dig "metadata" "annotations" dict }}
{{- with get $noted "apogeemq/cluster-domain" }}
{{- if ne . $.Values.clusterDomain }}{{ fail (printf "clusterDomain is part of the nodes' names: keep '%s'.%s" . (include "apogeemq.startOver" $)) }}{{ end }}
{{- end }}
