# Promotion between namespaces. ApiDescriptions explains the format.

PromotionBody:
  items: The items to promote, each listed once, or once for each `document`

PromotedItem:
  name: The item's name in both namespaces
  keys: The dotted keys to promote, such as `pool.size`; absent for the whole content. A key without a value of its own selects all keys below it
  document: Limits `keys` to the document with these profiles, such as `qa`, or `*` for the one without any
