apiVersion: v2
name: muster
description: A replicated configuration and service discovery server
type: application
version: 0.10.0
appVersion: "0.10.0"
keywords: [configuration, service-discovery, zookeeper, consul, eureka, nacos]
annotations:
  licenses: Apache-2.0
