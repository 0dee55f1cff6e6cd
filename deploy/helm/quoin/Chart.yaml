apiVersion: v2
name: quoin
description: A replicated Quoin key-value cluster
type: application
version: 0.1.0
appVersion: 0.1.0-SNAPSHOT
