apiVersion: v1
kind: ConfigMap
metadata:
  name: "{{ include "quoin.name" . }}"
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "quoin.labels" . | nindent 4 }}
data:
  quoin.conf: | {{- include "quoin.config" . | nindent 4 }}
  {{- range $number, $zone := (.Values.zones).byPod }}
  zone-{{ include "quoin.name" $ }}-{{ $number }}: {{ quote $zone }}
  {{- end }}
