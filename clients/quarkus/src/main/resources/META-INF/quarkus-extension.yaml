name: Muster
description: Live configuration, service registration and discovery with Muster
metadata:
  keywords: [configuration, discovery, registry, stork]
  categories: [cloud]
  status: preview
  config: [muster.]
