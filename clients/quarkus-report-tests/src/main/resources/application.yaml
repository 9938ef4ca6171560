# The server's URL is set only at startup, so the build fails if it loads the configuration.
"%prod":
  muster:
    app: depot
admins: [ann, bo, cy]
fleet:
  trucks:
    - {name: old, seats: 9}
    - {name: older, seats: 8}
