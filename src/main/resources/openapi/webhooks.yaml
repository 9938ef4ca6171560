# Webhooks and their deliveries.
# ApiDescriptions explains the format.

WebhookBody, WebhookInfo:
  format: "`standard` (default) for a Standard Webhooks event, or `slack` for a Slack-compatible message"
  events: The event types to send, such as `rollout.halted` or `review.*`; empty for all

WebhookBody:
  url: The HTTP or HTTPS URL, within `muster.outbound.allow`; required to create a webhook or change its format
  secret: The signing secret, `whsec_` followed by 24 to 64 bytes in base64; empty to stop signing, and required again for another URL

WebhookInfo, WebhookWritten:
  name: The webhook's name

WebhookInfo:
  url: The URL; absent for the `slack` format, whose URL is a credential, and on a node that cannot decrypt it
  origin: The URL's scheme, host and port
  signed: Whether the webhook has a signing secret
  disabled: Whether the receiver has responded with 410 or the cluster was restored, so that it gets no requests until the webhook is retried or saved again
  pending: The number of events in the queue
  dropped: The number of events that found the queue full since the webhook was created
  failed: The number of events that were given up and can be sent again, up to 100
  failure: Why the newest of the `failed` events was given up; absent if there is none
  error: Why the latest attempt failed; absent if it succeeded or there has been none
  revision: The revision that last changed the settings

WebhookList, WebhookWritten:
  namespace: The namespace

WebhookList:
  webhooks: The webhooks, sorted by name

WebhookWritten:
  revision: The revision that last changed the webhook, or that queued the event
  result: "`created`, `replaced` or `unchanged`; `queued` for an event, or `resumed` for a retry"

WebhookDeliveryPage:
  deliveries: The pending and the recently finished deliveries, newest first
  next: The cursor of the next page; absent on the last page

WebhookDelivery:
  id: The `webhook-id` header, which is the same for every attempt
  type: The event type
  summary: The event in a sentence
  revision: The revision of the event
  created: When the event happened
  status: "`pending`, `delivered`, or `failed` if Muster has given up"
  attempts: The number of completed attempts
  attempted: When the latest attempt started
  httpStatus: The status code of the latest response; absent if there was no response
  error: Why the latest attempt failed
