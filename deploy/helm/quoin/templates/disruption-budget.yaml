apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: "{{ include "quoin.name" . }}"
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "quoin.labels" . | nindent 4 }}
spec:
  # A shard has three replicas regardless of the cluster size, and tolerates the loss of only one.
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "quoin.selector" . | nindent 6 }}
