{{- /* Refuses values that don't fit the nodes' claims, which outlive an upgrade and an uninstall. */}}
{{- $namespace := .Release.Namespace }}
{{- with and .Release.IsInstall (include "apogeemq.surplusClaim" .) }}
{{- fail (printf "the claim %s is left from a larger cluster: raise replicas to its size, or delete the claim if you have removed that node" .) }}
{{- end }}

{{- /* A claim without a volume has no data. One that lacks the chart's labels was prepared by hand. */}}
{{- $empty := list }}
{{- $unlike := list }}
{{- $hasData := false }}
{{- $class := .Values.storage.className | default "" }}
{{- range $i := until (int .Values.replicas) }}
{{- with lookup "v1" "PersistentVolumeClaim" $namespace (printf "state-%s-%d" $.Release.Name $i) }}
{{- if or .spec.volumeName .spec.dataSource (ne (dig "metadata" "labels" "app.kubernetes.io/component" "" .) "node") }}
{{- $hasData = true }}
{{- else if not .metadata.deletionTimestamp }}
{{- $name := print "pvc/" .metadata.name }}
{{- $empty = append $empty $name }}
{{- if or (ne (.spec.storageClassName | default "") $class) (ne .spec.resources.requests.storage $.Values.storage.size) }}{{ $unlike = append $unlike $name }}{{ end }}
{{- end }}
{{- end }}
{{- end }}

{{- $remedy := print "Kubernetes can't change the storage of claims. These have no volume yet, so delete them, and try again:\n  kubectl delete -n " $namespace }}
{{- if and .Release.IsInstall $unlike }}{{ fail (printf "%s %s" $remedy (join " " $unlike)) }}{{ end }}

{{- $noted := lookup "apps/v1" "StatefulSet" $namespace .Release.Name | dig "metadata" "annotations" "apogeemq/storage" "" }}
{{- if and $noted (ne $noted (toJson .Values.storage)) }}
{{- if not $hasData }}{{ fail (printf "%s statefulset/%s %s" $remedy .Release.Name (join " " $empty)) }}{{ end }}
{{- fail (printf "Kubernetes can't change the storage of a StatefulSet: keep %s, or enlarge the claims as docs/reference/charts.md says.%s" $noted (include "apogeemq.startOver" .)) }}
{{- end }}
