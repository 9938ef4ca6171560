cart:
  max-quantity: 10
