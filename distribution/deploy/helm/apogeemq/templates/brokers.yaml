{{- $external := include "apogeemq.external" . | fromYaml }}
{{- $accountName := include "apogeemq.accountName" (list . "broker") }}
{{- include "apogeemq.account" (list . "broker") }}
{{- range $index, $_ := .Values.broker.names }}
{{- if or (eq . "namesrv") (not (regexMatch "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$" .)) }}
{{- fail (printf "broker name '%s' can't name its pods: use a-z, 0-9 and '-', and not 'namesrv'" .) }}
{{- end }}
{{- if or (and (eq . "console") ($.Values.console).enabled) (and (eq . "apply") ($.Values.apply).file) }}
{{- fail (printf "broker name '%s' is also that of another part of the chart: choose another name, or switch that part off" .) }}
{{- end }}
{{- $grpc := $.Values.broker.grpc | default false }}
{{- $podSettings := list "brokerIP1=$(POD_IP)" }}
{{- if $external }}
{{- $address := include "apogeemq.externalAddress" (list $external (add1 $index) (printf "%s-%s" $.Release.Name .)) }}
{{- $podSettings = append $podSettings (print "externalAddress=" $address) }}
{{- /* They win over a Secret that leaves access control off, which Helm may be unable to read. */}}
{{- $podSettings = concat $podSettings (list "authenticationEnabled=true" "accessLogOnly=false") }}
{{- end }}
{{- /* With its probes, a pod is ready when every consumer has fetched a route and sent it a heartbeat. */}}
---
{{ include "apogeemq.group" (dict
  "root" $
  "name" .
  "values" $.Values.broker
  "settings" (merge (ternary (dict "grpcServerPort" "8081") dict $grpc) (dict
    "brokerName" .
    "namesrvAddr" (include "apogeemq.addresses" (list $ 9876))
    "enableControllerMode" "true"
    "controllerAddr" (include "apogeemq.addresses" (list $ 9878))))
  "files" ($.Values.secrets | default dict).files
  "account" $accountName
  "program" "mqbroker"
  "podSettings" $podSettings
  "unready" 55
  "group" (add1 $index)
  "exposed" (dict "vip" 10909 "broker" 10911)
  "ports" (merge (ternary (dict "grpc" 8081) dict $grpc)
    (dict "vip" 10909 "broker" 10911 "replication" 10912 "http" 5557))) }}
{{- end }}
