apiVersion: v1
kind: Service
metadata:
  name: "{{ include "quoin.name" . }}-nodes"
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "quoin.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # Nodes must reach each other to become ready, so their names must resolve before they are.
  publishNotReadyAddresses: true
  selector: {{- include "quoin.selector" . | nindent 4 }}
  ports:
    - {name: main, port: 7400, targetPort: main}
    - {name: grpc, port: 7401, targetPort: grpc}
    - {name: web, port: 7403, targetPort: web}
    - {name: peer, port: 7500, targetPort: peer}
---
apiVersion: v1
kind: Service
metadata:
  name: "{{ include "quoin.name" . }}"
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "quoin.labels" . | nindent 4 }}
spec:
  selector: {{- include "quoin.selector" . | nindent 4 }}
  ports:
    - {name: main, port: 7400, targetPort: main}
    - {name: grpc, port: 7401, targetPort: grpc}
    - {name: web, port: 7403, targetPort: web}
