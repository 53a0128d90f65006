{{- /* The topics, groups and users as JSON: files for mqadmin apply, and env with their passwords. */}}
{{- define "apogeemq.declarations" }}
{{- $env := list }}
{{- $wanted := dict }}
{{- range $kind := list "topics" "groups" "users" }}
{{- with index $.Values $kind }}{{ $_ := set $wanted $kind (deepCopy .) }}{{ end }}
{{- end }}
{{- range $user, $secret := include "apogeemq.userSecrets" . | fromYaml }}
{{- $variable := print "PASSWORD_" ($secret | upper | replace "-" "_") }}
{{- $_ := set $wanted.users $user (set (get $wanted.users $user | default dict) "passwordEnv" $variable) }}
{{- $env = append $env (dict "name" $variable "valueFrom" (dict "secretKeyRef" (dict "name" $secret "key" "ROCKETMQ_SECRET_KEY"))) }}
{{- end }}
{{- $files := dict }}
{{- with $wanted }}{{ $_ := set $files "values.yaml" (toYaml .) }}{{ end }}
{{- toJson (dict "files" $files "env" $env) }}
{{- end }}

{{- $env := list
  (dict "name" "NAMESRV_ADDR" "value" (include "apogeemq.addresses" (list . 3 9876)))
  (dict "name" "APOGEE_TLS_ENABLE" "value" "true")
  (dict "name" "APOGEE_TLS_CLIENT_TRUST_CERT_PATH" "value" "/etc/apogeemq-tls/ca.pem") }}

{{- $declared := include "apogeemq.declarations" . | fromJson }}

{{- /* A new cluster spreads its topics over all sets. Later, a new set may follow hours of copying. */}}
{{- $brokers := list }}
{{- range until (ternary (int .Values.replicas) 3 .Release.IsInstall) }}
{{- $brokers = append $brokers (print (($.Values.settings).replicaSetPrefix | default "broker") "-" (include "apogeemq.letter" .)) }}
{{- end }}
{{ include "apogeemq.apply" (dict "root" . "brokers" $brokers "files" $declared.files "env" (concat $env $declared.env)) }}
