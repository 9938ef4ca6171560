shop.pool-size: 5
