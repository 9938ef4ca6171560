shop:
  currency: USD
  hosts: [a, b, c]
  open: true
  rate: 0.25
  note:
  tags: []
  url: http://${shop.host:localhost}/${shop.currency}
spring.profiles.group.live: prod,eu
---
spring.config.activate.on-profile: prod & !us
shop:
  currency: EUR
