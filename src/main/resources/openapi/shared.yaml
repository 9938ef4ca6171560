# Fields that mean the same in every schema. A schema's own entry or annotation takes precedence.
# ApiDescriptions explains the format.

"*":
  filtered: True if the caller's grants cover only part of the collection, so that entries and counts leave out the rest; otherwise absent
  namespace: The namespace's name
  next: The `cursor` for the next page; absent on the last page
  silentNodes: The nodes that did not respond, whose data is missing from the result
