# Examples by operation id, then `request` or a status, then media type. The ids that start with
# `Status` are the shared error responses.

putNamespace:
  request:
    application/json: {description: Web shop, history: {releasesMax: 50, days: 90}}
  "201":
    application/json: {name: shop, revision: 2, result: created}

getNamespace:
  "200":
    application/json:
      name: shop
      description: Web shop
      revision: 2
      created: "2026-01-31T14:00:00Z"
      modified: "2026-01-31T14:00:00Z"
      history: {releasesMax: 50, days: 90, deletedDays: 30}
      instancesMax: 5000
      itemsMax: 10000
      bytesMax: 104857600
      approvals: 0
      freezes: []
      requireCanary: false
      appNamedLayers: true

putConfig:
  request:
    application/yaml: "payment: card"
    text/x-java-properties: payment=card
  "200":
    application/json: {namespace: shop, name: checkout/application.yaml, revision: 7, release: 2, result: replaced}
  "201":
    application/json: {namespace: shop, name: checkout/application.yaml, revision: 3, release: 1, result: created}

getConfig:
  "200":
    "*/*": "payment: card"

listConfigs:
  "200":
    application/json:
      namespace: shop
      items:
        - name: checkout/application.yaml
          contentType: application/yaml
          size: 13
          revision: 3
          created: "2026-01-31T14:05:00Z"
          modified: "2026-01-31T14:05:00Z"
          owner: team-pay
          description: ""
          labels: {team: pay}
      revision: 3

pollConfigs:
  request:
    application/json:
      content: true
      items:
        - {namespace: shop, name: checkout/application.yaml, revision: 3}
        - {namespace: shop, name: shared/db.yaml}
  "200":
    application/json:
      revision: 4
      changed:
        - {namespace: shop, name: shared/db.yaml, revision: 4, contentType: application/yaml, size: 9, content: "url: db-1"}
      more: false

getEffective:
  "200":
    application/json:
      namespace: shop
      app: checkout
      profiles: [prod]
      activeProfiles: [prod]
      labels: {}
      revision: 6
      layers:
        - {item: application.yaml, revision: 5, contentType: application/yaml, why: defaults}
        - {item: checkout-prod.yaml, revision: 6, contentType: application/yaml, why: profile prod}
      ignored: []
      properties:
        - key: db.host
          value: prod-db
          kind: string
          item: checkout-prod.yaml
          revision: 6
          line: 1
          document: "*"
          references: []
          overrides: [{item: application.yaml, line: 1, value: db1}]
      unresolved: []
    text/x-java-properties: db.host=prod-db

registerInstance:
  request:
    application/json: {address: 10.0.0.1, port: 8080, zone: eu-1a, version: "2.1", tags: [new], ttlSeconds: 15}
  "201":
    application/json: {id: cart-1, revision: 12, session: 7be1c04a9d52f368, ttlSeconds: 15}

renewLease:
  request:
    application/json: {status: warn, output: queue is 80% full}
  "200":
    application/json: {id: cart-1, session: 7be1c04a9d52f368, ttlSeconds: 15}

listInstances:
  "200":
    application/json:
      service: cart
      instances:
        - id: cart-1
          revision: 12
          createdRevision: 12
          session: 7be1c04a9d52f368
          ttlSeconds: 15
          health: passing
          traffic: {result: serving}
          address: 10.0.0.1
          port: 8080
          weight: 1
          zone: eu-1a
          version: "2.1"
          tags: [new]
          metadata: {}

deregisterInstance:
  "200":
    application/json: {id: cart-1, revision: 19}

openSession:
  request:
    application/json: {ttlSeconds: 30, owner: billing-7}
  "201":
    application/json: {id: 3fa90c17b6e2d845, secret: EXAMPLE-SECRET, ttlSeconds: 30, revision: 20}

keepSession:
  "200":
    application/json: {id: 3fa90c17b6e2d845, ttlSeconds: 30}

acquireLock:
  request:
    application/json: {mode: write, note: nightly run}
  "200":
    application/json: {session: 3fa90c17b6e2d845, held: true, token: 21, tokens: {orders: 21}, revision: 21}
  "202":
    application/json: {session: 3fa90c17b6e2d845, held: false, position: 1, revision: 21}

releaseLock:
  "200":
    application/json: {session: 3fa90c17b6e2d845, released: [orders], notHeld: [], revision: 22}

createToken:
  request:
    application/json: {name: ci, roles: [reader], expiresInSeconds: 7776000}
  "201":
    application/json: {name: ci, token: muster_ci_EXAMPLE, revision: 23}

Status412:
  "412":
    application/problem+json:
      type: about:blank
      title: Revision conflict
      status: 412
      code: revision-conflict
      detail: The current revision is 42
      actual: 42
