shop:
  limit: 100
  hosts: [d]
  greeting: Grüße
  routes:
    - {path: /a, weight: 1}
    - {path: /b, weight: 9000000000}
