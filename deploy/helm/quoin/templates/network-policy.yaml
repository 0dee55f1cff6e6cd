{{- if (.Values.networkPolicy).enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: "{{ include "quoin.name" . }}"
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "quoin.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "quoin.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 7500}]
      from:
        - podSelector:
            matchLabels: {{- include "quoin.selector" . | nindent 14 }}
    # A policy closes every port that it does not list.
    - ports: [{port: 7400}, {port: 7401}, {port: 7403}]
      {{- with .Values.networkPolicy.clients }}
      from:
        # The users job, and kv commands in the nodes' pods.
        - podSelector:
            matchLabels: {{- include "quoin.labels" $ | nindent 14 }}
        {{- range . }}
        - {{ toJson . }}
        {{- end }}
      {{- end }}
{{- end }}
