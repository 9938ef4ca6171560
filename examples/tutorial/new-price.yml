catalog:
  maintenance: false
  discount-percent: 0
  price-cents:
    tea: 400
    coffee: 900
---
spring.config.activate.on-profile: dev | test
catalog:
  price-cents:
    tea: 1
