# Search and the review inbox, which both span namespaces. ApiDescriptions explains the format.

SearchPage:
  items: The items whose name or content matches
  instances: The instances whose address matches

ItemMatch:
  item: The item's name
  name: The match in the item's name; absent if there is none
  lines: The first 10 matching lines. Always empty for a secret
  moreLines: The number of further matching lines

LineMatch:
  line: The line number, starting at 1
  text: The line, or `key=value` if the value matches only as an application reads it. Its `match` is empty if only the `key` matches
  key: The match in the line's nested key, such as `db.url`; absent if the line itself matches

InstanceMatch:
  service: The service's name
  id: The instance's ID
  address: The match in the instance's address and port

Excerpt:
  before: The text before the match, without indentation. Starts with `…` if it was shortened
  match: The matching text
  after: The text after the match. Ends with `…` if it was shortened

Inbox:
  toReview: The requests that lack approvals, and that the caller may approve and has not approved
  toPublish: The approved, unscheduled requests of others that the caller may publish
  own: The requests that the caller created or edited
  truncated: Whether a list was cut off at 500 requests

InboxEntry:
  number: The request's number in its namespace
  state: "`open` or `scheduled`"
  author: The author of the request
  message: The reason for the request
  firstItem: The name of the first item that the request changes
  itemCount: The number of items that the request changes
  approvals: The number of approvals of the current version
  approvalsRequired: The number of approvals that the namespace requires
  modified: When the request last changed
