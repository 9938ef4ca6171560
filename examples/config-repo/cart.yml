cart:
  max-quantity: 100
  shipping-cents: 490
