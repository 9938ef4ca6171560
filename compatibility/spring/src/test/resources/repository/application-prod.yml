shop.limit: 50
shop.host: prod
