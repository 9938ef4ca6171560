shop.limit: 10
