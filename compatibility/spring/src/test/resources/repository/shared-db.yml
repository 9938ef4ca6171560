shop.limit: 70
db.pool: 4
