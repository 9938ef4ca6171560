kiosk:
  greeting: Order here
eureka:
  client:
    registry-fetch-interval-seconds: 2
