"""A service that knows nothing of Muster. It crashes unless POOL is a number, and is unhealthy with 0."""
import os
from http.server import BaseHTTPRequestHandler, HTTPServer

print("start", os.environ["POOL"], flush=True)
POOL = int(os.environ["POOL"])


class Cart(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response_only(200 if POOL > 0 else 503)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(str(POOL).encode())


HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Cart).serve_forever()
