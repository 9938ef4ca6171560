storefront:
  greeting: Welcome to the tea shop
