{{/*
A node port, from (list EXTERNAL GROUP POD PORT). Its digits are the group's hundred, the pod's index and 2,
or 0 for the VIP channel, which clients expect two below. So POD may be a variable that Kubernetes fills in.
*/}}
{{- define "apogeemq.nodePort" -}}
{{ add (div (int (index . 0).firstNodePort) 100) (index . 1) }}{{ index . 2 }}{{ if eq (index . 3) "vip" }}0{{ else }}2{{ end }}
{{- end }}

{{/* What a broker advertises, from (list EXTERNAL GROUP STATEFULSET). */}}
{{- define "apogeemq.externalAddress" -}}
{{- $external := index . 0 -}}
{{- if eq $external.type "NodePort" -}}
{{ $external.host | default "$(HOST_IP)" }}:{{ include "apogeemq.nodePort" (list $external (index . 1) "$(POD_INDEX)" "broker") }}
{{- else -}}
{{ index . 2 }}-$(POD_INDEX).{{ $external.domain }}:10911
{{- end -}}
{{- end }}

{{/*
The Services of three pods. Takes a dict:
  external  the result of apogeemq.external
  name      of the StatefulSet
  labels    of its pods, as YAML
  group     0 for the NameServers, from 1 for the broker names
  ports     the Service's port for each name of a pod's port
*/}}
{{- define "apogeemq.externalServices" -}}
{{- $external := .external -}}
{{- $isNodePort := eq $external.type "NodePort" -}}
{{- range $i := until 3 }}
{{- $pod := printf "%s-%d" $.name $i }}
{{ include "apogeemq.externalService" (dict "external" $external "pod" $pod "labels" $.labels) }}
    {{- range $port, $number := $.ports }}
    - name: {{ $port }}
      port: {{ $number }}
      targetPort: {{ $port }}
      {{- if $isNodePort }}
      nodePort: {{ include "apogeemq.nodePort" (list $external $.group $i $port) }}
      {{- end }}
    {{- end }}
{{- end }}
{{- end }}

{{/* Fails unless something switches on the brokers' access control. A Secret that Helm can't see is believed. */}}
{{- define "apogeemq.requirePasswords" -}}
{{- $switch := "(?i)^(APOGEE_)?(authorization_?Enabled|authentication_?Enabled|acl_?Enable)$" -}}
{{- $isOn := false -}}
{{- range $key, $value := .Values.broker.settings -}}
{{- $isTrue := eq (toString $value | lower) "true" -}}
{{- if and $isTrue (regexMatch $switch $key) }}{{ $isOn = true }}{{ end -}}
{{- if and $isTrue (eq $key "accessLogOnly") }}{{ fail "with accessLogOnly, external.type would expose the brokers without passwords: remove broker.settings.accessLogOnly or external.type" }}{{ end -}}
{{- end -}}
{{- range .Values.broker.extraEnv }}{{ if regexMatch $switch .name }}{{ $isOn = true }}{{ end }}{{ end -}}
{{- with (.Values.secrets).env -}}
{{- $secret := lookup "v1" "Secret" $.Release.Namespace . -}}
{{- if not $secret }}{{ $isOn = true }}{{ end -}}
{{- range $key, $_ := $secret.data }}{{ if regexMatch $switch $key }}{{ $isOn = true }}{{ end }}{{ end -}}
{{- end -}}
{{- if not $isOn }}{{ fail "external.type would expose the brokers without passwords: set secrets.env to a Secret with APOGEE_AUTHORIZATION_ENABLED=true and the passwords, as docs/reference/charts.md shows" }}{{ end -}}
{{- end }}
