shop.mode: local
