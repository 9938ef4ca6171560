shop.limit: 5
