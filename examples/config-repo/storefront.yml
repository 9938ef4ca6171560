storefront:
  greeting: Welcome to the tea shop
eureka:
  client:
    registry-fetch-interval-seconds: 2
