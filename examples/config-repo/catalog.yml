catalog:
  maintenance: false
  price-cents:
    tea: 350
    coffee: 900
---
spring.config.activate.on-profile: dev | test
catalog:
  price-cents:
    tea: 1
