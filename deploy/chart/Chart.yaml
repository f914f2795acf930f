apiVersion: v2
name: rondo
description: A session store that speaks Redis's protocol and has no single point of failure.
type: application
version: 0.5.0
appVersion: 0.5.0
kubeVersion: ">=1.25.0-0"
