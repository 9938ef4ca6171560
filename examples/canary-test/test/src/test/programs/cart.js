// A service that knows nothing of Muster. It crashes unless POOL is a number, and is unhealthy with 0.
const { createServer } = require("node:http");

console.log(`start ${process.env.POOL}`);
const pool = BigInt(process.env.POOL);
createServer((request, response) => {
  response.writeHead(pool > 0 ? 200 : 503, { "Content-Type": "application/json" });
  response.end(`${pool}`);
}).listen(process.env.PORT, "127.0.0.1");
