catalog:
  maintenance: false
  discount-percent: 10
  price-cents:
    tea: 350
    coffee: 900
---
spring.config.activate.on-profile: dev | test
catalog:
  price-cents:
    tea: 1
