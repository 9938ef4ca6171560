shop.limit: 80
