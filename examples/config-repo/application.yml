# Shared by all services. The start script publishes the included item as a secret.
muster:
  include: secrets/catalog.yml
shop:
  currency: USD
---
spring.config.activate.on-profile: prod
shop:
  currency: EUR
